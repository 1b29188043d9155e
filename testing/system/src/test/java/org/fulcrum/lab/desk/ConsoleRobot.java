package org.fulcrum.lab.desk;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javafx.application.Platform;
import javafx.event.EventHandler;
import javafx.geometry.Bounds;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Labeled;
import javafx.scene.control.TextArea;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseEvent;
import javafx.scene.robot.Robot;
import javafx.stage.Window;
import org.fulcrum.app.Main;
import org.fulcrum.app.Shutdown;
import org.fulcrum.views.Display;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Screenshot;
import org.testfx.api.FxRobot;
import org.testfx.util.WaitForAsyncUtils;

/**
 * Opens the console with the given arguments, and executes commands from standard input. Each line is one command. Its
 * words are separated by tabs, because selectors can contain spaces.
 */
final class ConsoleRobot {
    private static final int TIMEOUT_SECONDS = 60;
    private static final int MAX_CLICKS = 3;

    /** Time in which a console on a busy machine starts, joins the cluster and gets its first reports. */
    private static final Duration START_TIME = Duration.ofMinutes(3);

    private final Instant startDeadline = Instant.now().plus(START_TIME);
    private final FxRobot robot = new FxRobot();
    private final Camera camera = new Camera();

    private ConsoleRobot() {}

    public static void main(String[] arguments) throws IOException, TimeoutException {
        // The console also logs to standard output. Its log goes to standard error, because the answers need standard
        // output.
        PrintStream answers = System.out;
        System.setOut(System.err);
        Display.open();
        Thread.ofPlatform().name("console").start(() -> Main.main(arguments));
        WaitForAsyncUtils.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS, ConsoleRobot::isToolkitRunning);
        ConsoleRobot consoleRobot = new ConsoleRobot();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            answers.println(consoleRobot.answer(command).replace('\n', ' '));
        }
        Shutdown.exit();
    }

    /**
     * Returns true if the thread of JavaFX is running. Before that, JavaFX accepts no tasks. On a busy machine, its
     * start takes some time.
     */
    private static boolean isToolkitRunning() {
        try {
            Platform.runLater(() -> {});
            return true;
        } catch (IllegalStateException notYet) {
            return false;
        }
    }

    /**
     * Executes a command. Returns one line with the result, or with the reason of the failure and all texts in the
     * window.
     */
    private String answer(String command) {
        try {
            return "ok " + execute(Arrays.asList(command.split("\t")));
        } catch (TimeoutException | RuntimeException failure) {
            return "failed %s: %s; the window shows: %s".formatted(command, failure, visibleTexts());
        }
    }

    private String execute(List<String> words) throws TimeoutException {
        switch (words.getFirst()) {
            case "see" -> await(words.get(1));
            case "drag" -> {
                Node target = await(words.get(2));
                pointAt(words.get(1)).drag().moveTo(target);
                follow(target);
            }
            case "gone" ->
                awaitFound(() ->
                        Optional.of(true).filter(_ -> findVisible(words.get(1)).isEmpty()));

            case "id" -> {
                return await(words.get(1)).getId();
            }
            case "drop" -> robot.drop();
            case "add" -> pointAt(words.get(1)).press(KeyCode.CONTROL).clickOn().release(KeyCode.CONTROL);
            case "shortcut" -> robot.push(KeyCode.CONTROL, KeyCode.valueOf(words.get(1)));
            case "press" -> press(words.get(1));
            case "point" -> pointAt(words.get(1));
            case "texts" -> {
                return WaitForAsyncUtils.waitForAsyncFx(1_000L * TIMEOUT_SECONDS, () -> texts(words.get(1)));
            }
            case "menu" -> pointAt(words.get(1)).rightClickOn();
            case "write" -> pointAt(words.get(1)).clickOn().write(words.get(2));
            case "type" -> {
                robot.interact(() -> robot.lookup(words.get(1)).query().requestFocus());
                robot.type(KeyCode.valueOf(words.get(2)));
            }
            case "type-if-shown" -> {
                AtomicBoolean isShown = new AtomicBoolean();
                robot.interact(() -> findVisible(words.get(1)).ifPresent(node -> {
                    node.requestFocus();
                    isShown.set(true);
                }));
                if (isShown.get()) {
                    robot.type(KeyCode.valueOf(words.get(2)));
                }
            }
            case "read" -> {
                return awaitText(words.get(1), words.get(2));
            }
            case "picture" -> picture(Path.of(words.get(1)));
            case "shot" -> robot.interact(() -> camera.begin(words.get(1), Double.parseDouble(words.get(2))));
            case "cut" -> robot.interact(camera::pause);
            case "film" ->
                WaitForAsyncUtils.waitForAsyncFx(1_000L * TIMEOUT_SECONDS, () -> camera.write(Path.of(words.get(1))));
            default -> throw new IllegalArgumentException(words.getFirst());
        }
        return "";
    }

    /** The map scrolls while the pointer is near its edge. So the pointer follows its target until the target rests. */
    private void follow(Node target) throws TimeoutException {
        WaitForAsyncUtils.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS, () -> {
            Bounds before = robot.bounds(target).query();
            robot.moveTo(target);
            WaitForAsyncUtils.sleep(100, TimeUnit.MILLISECONDS);
            WaitForAsyncUtils.waitForFxEvents();
            return before.equals(robot.bounds(target).query());
        });
    }

    /** Waits until the window shows an element that matches the selector. */
    private Node await(String selector) throws TimeoutException {
        return awaitFound(() -> findVisible(selector));
    }

    /**
     * Moves the pointer until the window reports it over an element. The window may move or replace that element while
     * the pointer is on its way.
     */
    private FxRobot pointAt(String selector) throws TimeoutException {
        WaitForAsyncUtils.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS, () -> {
            Node target = await(selector);
            try {
                robot.moveTo(target);
            } catch (RuntimeException replaced) { // TestFX has no special exception for an element that was removed
                return false;
            }
            return WaitForAsyncUtils.asyncFx(() -> isUnderPointer(target)).get();
        });
        return robot;
    }

    /**
     * Clicks until an element that matches the selector gets the click. On a busy machine, the element may be covered
     * or disabled between the pointer's arrival and the click.
     */
    private void press(String selector) throws TimeoutException {
        AtomicBoolean isHit = new AtomicBoolean();
        EventHandler<MouseEvent> watcher = event -> {
            Set<Node> matches = robot.lookup(selector).queryAll();
            isHit.set(Stream.iterate(event.getPickResult().getIntersectedNode(), Objects::nonNull, Node::getParent)
                    .anyMatch(matches::contains));
        };
        Scene scene = awaitFound(() -> findVisible(selector).map(Node::getScene));
        robot.interact(() -> scene.addEventFilter(MouseEvent.MOUSE_PRESSED, watcher));
        try {
            for (int click = 0; !isHit.get(); click++) {
                if (click == MAX_CLICKS) {
                    throw new IllegalStateException("the element got none of " + MAX_CLICKS + " clicks");
                }
                if (click > 0) {
                    System.err.println("repeating a click that has missed " + selector);
                }
                pointAt(selector).clickOn();
                WaitForAsyncUtils.waitForFxEvents();
            }
        } finally {
            robot.interact(() -> scene.removeEventFilter(MouseEvent.MOUSE_PRESSED, watcher));
        }
    }

    private static boolean isUnderPointer(Node node) {
        if (!isShown(node)) {
            return false;
        }
        node.getScene().getRoot().applyCss();
        node.getScene().getRoot().layout();
        return node.isHover() && node.getBoundsInLocal().contains(node.screenToLocal(new Robot().getMousePosition()));
    }

    /**
     * Waits until the window shows an element that matches the selector and contains these words. Returns its whole
     * text.
     */
    private String awaitText(String selector, String words) throws TimeoutException {
        return awaitFound(() -> Optional.of(text(selector)).filter(text -> text.contains(words)));
    }

    private String text(String selector) {
        return findVisible(selector)
                .map(node -> node instanceof Labeled labeled
                        ? labeled.getText()
                        : node instanceof TextArea area ? area.getText() : node.getAccessibleText())
                .orElse("");
    }

    private String texts(String selector) {
        return robot.lookup(selector).queryAll().stream()
                .filter(node -> node instanceof Labeled && isShown(node))
                .map(node -> ((Labeled) node).getText())
                .collect(Collectors.joining("|"));
    }

    private Optional<Node> findVisible(String selector) {
        return robot.lookup(selector).queryAll().stream()
                .filter(ConsoleRobot::isShown)
                .findFirst();
    }

    private static boolean isShown(Node node) {
        return node.getScene() != null && node.isVisible() && (node.getParent() == null || isShown(node.getParent()));
    }

    /**
     * Repeats a search until it finds something, and returns the result. Searches on the JavaFX thread, because the
     * window must not change during a search.
     */
    private <T> T awaitFound(Callable<Optional<T>> search) throws TimeoutException {
        List<T> found = new CopyOnWriteArrayList<>();
        long seconds = Math.max(
                TIMEOUT_SECONDS, Duration.between(Instant.now(), startDeadline).toSeconds());
        WaitForAsyncUtils.waitFor(seconds, TimeUnit.SECONDS, () -> {
            WaitForAsyncUtils.asyncFx(search).get().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private void picture(Path file) {
        robot.interact(() -> {
            Screenshot.write(Window.getWindows().getFirst().getScene(), file);
            return file;
        });
        List<String> unreadable = WaitForAsyncUtils.waitForAsyncFx(
                1_000L * TIMEOUT_SECONDS,
                () -> Windows.unreadableTexts(
                        Window.getWindows().getFirst().getScene().getRoot()));
        if (!unreadable.isEmpty()) {
            throw new IllegalStateException("these texts are cut off: " + unreadable);
        }
    }

    private List<String> visibleTexts() {
        return robot
                .lookup(node -> node instanceof Labeled labeled
                        && labeled.getText() != null
                        && !labeled.getText().isBlank())
                .queryAllAs(Labeled.class)
                .stream()
                .map(Labeled::getText)
                .toList();
    }
}
