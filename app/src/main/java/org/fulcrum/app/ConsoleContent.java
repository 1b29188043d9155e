package org.fulcrum.app;

import java.nio.file.Path;
import java.time.Clock;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javafx.animation.Animation;
import javafx.animation.KeyFrame;
import javafx.animation.Timeline;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyCodeCombination;
import javafx.scene.input.KeyCombination;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import javafx.util.Duration;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.activity.ActivityView;
import org.fulcrum.views.kit.FullTextLayer;
import org.fulcrum.views.kit.FullTexts;
import org.fulcrum.views.kit.QuestionLayer;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.SnapshotFeed;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/** Content of a console window: top bar, current screen, activity list, status line and notices. */
public final class ConsoleContent extends BorderPane implements AutoCloseable {
    /** The activity list has one row per this many pixels of the window's height. */
    private static final double HEIGHT_PER_ACTIVITY_ROW = 330;

    private final ExecutorService background = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("screens").daemon().factory());
    private final ActivityView activity = new ActivityView();
    private final Timeline ageTimer = new Timeline(new KeyFrame(Duration.seconds(1), event -> updateAges()));
    private final FullTextLayer fullTexts = new FullTextLayer();
    private final WindowCommands window;
    private final NewsWatch news;
    private final Screens screens;
    private final TopBar bar;
    private final ConnectionBanner banner;
    private final StatusLine status;
    private final SnapshotFeed feed;
    private Optional<CaptionBar> caption = Optional.empty();

    /**
     * Creates the content of a window, which shows the snapshots of {@code operator}.
     *
     * @param clock clock with the zone in which times are shown
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    public ConsoleContent(Operator operator, Clock clock, Executor fxThread, WindowCommands window) {
        this.window = window;
        Toasts toasts = new Toasts();
        QuestionLayer questions = new QuestionLayer();
        NoticeBell bell = new NoticeBell(toasts, questions, clock);
        news = new NewsWatch(clock);
        screens = new Screens(operator, bell, clock, fxThread, this::runInBackground);
        bar = new TopBar(screens.choice(), bell, screens::search, screens::undo, screens::showHelp, window);
        screens.onDrop(() -> window.hasDragged().set(true));
        banner = new ConnectionBanner(news);
        status = new StatusLine(news);
        // The banner lies over the activity list, so that it moves nothing when it appears.
        StackPane bottom = new StackPane(activity, banner);
        StackPane.setAlignment(banner, Pos.TOP_LEFT);
        StackPane centre = new StackPane(new BorderPane(screens.place(), null, null, bottom, null));
        centre.getChildren().addAll(screens.layers());
        centre.getChildren().addAll(toasts, questions, fullTexts);
        centre.setMinSize(0, 0);
        screens.layers().forEach(layer -> layer.visibleProperty().subscribe(_ -> place(toasts)));
        setCenter(centre);
        setTop(bar);
        setBottom(status);
        FullTexts.showOnHover(this);
        heightProperty()
                .subscribe(height ->
                        activity.setVisibleRows(Math.max(1, (int) (height.doubleValue() / HEIGHT_PER_ACTIVITY_ROW))));
        sceneProperty().subscribe(this::addAccelerators);
        ageTimer.setCycleCount(Animation.INDEFINITE);
        ageTimer.play();
        feed = new SnapshotFeed(operator, fxThread, this::show);
    }

    /** A pane has its buttons at the bottom, and the shelf is at the bottom right. Notices must cover neither. */
    private void place(Toasts toasts) {
        boolean showsPane = screens.layers().stream().anyMatch(Node::isVisible);
        StackPane.setAlignment(toasts, showsPane ? Pos.TOP_RIGHT : Pos.BOTTOM_CENTER);
    }

    /** Answers of the cluster can still arrive after the window was closed. */
    private void runInBackground(Runnable task) {
        if (!background.isShutdown()) {
            background.execute(task);
        }
    }

    private void addAccelerators(@Nullable Scene scene) {
        if (scene == null) {
            return;
        }
        Map<KeyCode, Runnable> keys = new EnumMap<>(KeyCode.class);
        Stream.of(ScreenName.values()).forEach(name -> keys.put(name.key, () -> showScreen(name)));
        keys.put(KeyCode.Z, screens::undo);
        keys.put(KeyCode.K, screens::search);
        keys.put(KeyCode.E, () -> fullTexts.showTextsOf(this));
        keys.put(KeyCode.T, window.toggleTheme());
        keys.put(KeyCode.N, window.openWindow());
        keys.put(KeyCode.DIGIT0, () -> window.changeTextSize().accept(0));
        List.of(KeyCode.MINUS, KeyCode.SUBTRACT)
                .forEach(key -> keys.put(key, () -> window.changeTextSize().accept(-1)));
        keys.forEach((key, action) ->
                scene.getAccelerators().put(new KeyCodeCombination(key, KeyCombination.SHORTCUT_DOWN), action));
        scene.getAccelerators().put(new KeyCodeCombination(KeyCode.F1), screens::showHelp);
        // On many keyboards, the plus sign is Shift and the equals sign.
        for (KeyCode plus : List.of(KeyCode.PLUS, KeyCode.ADD, KeyCode.EQUALS)) {
            scene.getAccelerators()
                    .put(
                            new KeyCodeCombination(plus, KeyCombination.SHORTCUT_DOWN, KeyCombination.SHIFT_ANY),
                            () -> window.changeTextSize().accept(1));
        }
    }

    private void show(SnapshotIndex cluster) {
        news.receive(cluster.snapshot());
        screens.show(cluster);
        bar.show(cluster);
        activity.show(cluster);
        activity.showHint(!window.hasDragged().get()
                && cluster.access()
                        .refusalForProgramsOf(cluster.access().user())
                        .isEmpty());
        status.show(cluster);
        updateAges();
    }

    private void updateAges() {
        banner.update();
        caption.ifPresent(CaptionBar::update);
        status.updateAge();
        screens.showConnected(!news.isLost());
    }

    void followCaptions(Path file) {
        caption = Optional.of(new CaptionBar(file, this::showScreen));
        setTop(null);
        setTop(new VBox(caption.get(), bar));
    }

    /** Shows a screen. */
    public void showScreen(ScreenName name) {
        screens.choice().choose(name);
    }

    /** Shows a text about the current connection in the status line. */
    public void showConnection(String text) {
        status.connection(text);
    }

    /** Updates the icon of the theme button. */
    public void showTheme(Theme current) {
        bar.showTheme(current);
    }

    /** Ends the subscription to snapshots. */
    @Override
    public void close() {
        feed.close();
        ageTimer.stop();
        background.shutdown();
    }
}
