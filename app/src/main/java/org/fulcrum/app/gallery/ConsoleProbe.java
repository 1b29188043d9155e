package org.fulcrum.app.gallery;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import javafx.animation.AnimationTimer;
import javafx.application.Platform;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.ScrollPane;
import javafx.scene.control.skin.VirtualFlow;
import javafx.scene.layout.StackPane;
import javafx.stage.Stage;
import org.fulcrum.app.ConsoleContent;
import org.fulcrum.app.ScreenName;
import org.fulcrum.app.Shutdown;
import org.fulcrum.app.WindowCommands;
import org.fulcrum.views.kit.Theme;

/**
 * Measures the console's window with generated snapshots, for {@code ./fulcrum bench console}. The arguments are the
 * numbers of nodes and programs, and {@code all} or {@code first-map}. Prints one line per figure: its name, and its
 * samples.
 */
public final class ConsoleProbe {
    private static final int WIDTH = 1600;
    private static final int HEIGHT = 1000;
    private static final Duration UPDATE_INTERVAL = Duration.ofMillis(200);
    private static final int WARM_UP_UPDATES = 40;
    private static final int UPDATES = 25;
    private static final int SCROLL_SECONDS = 6;
    private static final double PIXELS_PER_FRAME = 16;
    private static final double NANOS_PER_MILLI = 1e6;

    private final GeneratedCluster cluster;
    private final SampleOperator operator;
    private int step;

    private ConsoleProbe(GeneratedCluster cluster) {
        this.cluster = cluster;
        this.operator = new SampleOperator(cluster);
    }

    /** Opens the window, measures, and ends. */
    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        ConsoleProbe probe = new ConsoleProbe(
                new GeneratedCluster(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]), true));
        Platform.startup(() -> {});
        try {
            ConsoleContent console = probe.measureFirstMap();
            if (arguments[2].equals("all")) {
                probe.measureUpdates(console);
            }
        } finally {
            Shutdown.exit();
        }
    }

    /** Also the training run for the startup cache; see {@code packaging/train-console.sh}. */
    private ConsoleContent measureFirstMap() {
        Stage stage = onFxThread(() -> {
            Stage empty = new Stage();
            empty.setScene(new Scene(new StackPane(), WIDTH, HEIGHT));
            Theme.LIGHT.apply(empty.getScene());
            empty.show();
            return empty;
        });
        awaitFrames(2);
        long start = System.nanoTime();
        ConsoleContent console = onFxThread(() -> {
            ConsoleContent content = new ConsoleContent(
                    operator, operator.clock(), Platform::runLater, WindowCommands.onlyTheme(() -> {}));
            stage.getScene().setRoot(content);
            return content;
        });
        // The frames lay out the map, fill it, and wait until it is drawn.
        awaitFrames(3);
        print("first-map", DoubleStream.of((System.nanoTime() - start) / NANOS_PER_MILLI));
        return console;
    }

    private void measureUpdates(ConsoleContent console) {
        measure("map", console, ".map-view .scroll-pane");
        showPrograms(console);
        measure("table", console, "#process-table .virtual-flow");
        print(
                "heap",
                DoubleStream.of(ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP)
                        .mapToDouble(pool -> pool.getPeakUsage().getUsed() / 1e6)
                        .sum()));
    }

    private void showPrograms(ConsoleContent console) {
        Platform.runLater(() -> console.showScreen(ScreenName.PROGRAMS));
        awaitFrames(3);
    }

    private void measure(String name, ConsoleContent console, String scrolled) {
        IntStream.range(0, WARM_UP_UPDATES).forEach(i -> updateMillis());
        print(name + "-update", DoubleStream.generate(this::updateMillis).limit(UPDATES));
        Scroller scroller = onFxThread(() -> new Scroller(console.lookup(scrolled)));
        Platform.runLater(scroller::start);
        print(
                name + "-frames",
                DoubleStream.generate(() -> framesPerSecond(scroller)).limit(SCROLL_SECONDS));
        Platform.runLater(scroller::stop);
    }

    /** Returns the processor time of the JavaFX thread from one snapshot to the next, including styles and layout. */
    private double updateMillis() {
        Supplier<Long> cpuNanos = () -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long before = onFxThread(cpuNanos);
        update();
        return (onFxThread(cpuNanos) - before) / NANOS_PER_MILLI;
    }

    private void update() {
        long end = System.nanoTime() + UPDATE_INTERVAL.toNanos();
        operator.publish(cluster.snapshot(++step));
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    /** Snapshots continue to arrive during the scrolling. */
    private double framesPerSecond(Scroller scroller) {
        long start = System.nanoTime();
        int before = scroller.frames.get();
        LongStream.range(0, Duration.ofSeconds(1).dividedBy(UPDATE_INTERVAL)).forEach(i -> update());
        return (scroller.frames.get() - before) * 1e9 / (System.nanoTime() - start);
    }

    private static void print(String name, DoubleStream samples) {
        System.out.println(name + " " + samples.mapToObj(Double::toString).collect(Collectors.joining(" ")));
    }

    private static <T> T onFxThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, Platform::runLater).join();
    }

    private static void awaitFrames(int count) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Platform.runLater(() -> new AnimationTimer() {
            private int frames;

            @Override
            public void handle(long now) {
                if (++frames > count) {
                    stop();
                    done.complete(true);
                }
            }
        }.start());
        done.join();
    }

    /** Scrolls down and up in each frame. JavaFX begins a frame only when the previous one has been drawn. */
    private static final class Scroller extends AnimationTimer {
        private final AtomicInteger frames = new AtomicInteger();
        private final Node view;
        private double pixels = PIXELS_PER_FRAME;

        Scroller(Node view) {
            this.view = view;
        }

        @Override
        public void handle(long now) {
            frames.incrementAndGet();
            double position;
            if (view instanceof ScrollPane pane) {
                double hidden = pane.getContent().getLayoutBounds().getHeight()
                        - pane.getViewportBounds().getHeight();
                position = Math.clamp(pane.getVvalue() + pixels / Math.max(1, hidden), 0, 1);
                pane.setVvalue(position);
            } else {
                VirtualFlow<?> rows = (VirtualFlow<?>) view;
                rows.scrollPixels(pixels);
                position = rows.getPosition();
            }
            pixels = position >= 1 ? -PIXELS_PER_FRAME : position <= 0 ? PIXELS_PER_FRAME : pixels;
        }
    }
}
