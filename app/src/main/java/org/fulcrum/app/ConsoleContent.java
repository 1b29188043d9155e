package org.fulcrum.app;

import java.util.List;
import org.fulcrum.views.kit.ProgramCommands;
import org.fulcrum.views.kit.SnapshotIndex;
import org.fulcrum.views.decisions.SteadyRecommendations;

import java.time.Clock;
import java.time.ZoneId;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javafx.geometry.Pos;
import javafx.scene.Scene;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyCodeCombination;
import javafx.scene.input.KeyCombination;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.activity.ActivityView;
import org.fulcrum.views.decisions.DecisionsView;
import org.fulcrum.views.drain.DrainController;
import org.fulcrum.views.drain.DrainModel;
import org.fulcrum.views.drain.DrainView;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.HomePalette;
import org.fulcrum.views.kit.SnapshotFeed;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.map.MapController;
import org.fulcrum.views.map.MapModel;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.plan.PlanLayer;
import org.fulcrum.views.policy.PolicyController;
import org.fulcrum.views.policy.PolicyModel;
import org.fulcrum.views.policy.PolicyView;
import org.fulcrum.views.processes.ProcessesView;
import org.fulcrum.views.sites.DetachController;
import org.fulcrum.views.sites.DetachModel;
import org.fulcrum.views.sites.DetachView;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Content of the console window: title bar, current screen, activity list, status line and notices. */
public final class ConsoleContent extends BorderPane implements AutoCloseable {
    private static final KeyCombination UNDO = new KeyCodeCombination(KeyCode.Z, KeyCombination.SHORTCUT_DOWN);
    private static final String DECISIONS = "Decisions";

    private final MapController mapController;
    private final DrainController drainController;
    private final DetachController detachController;
    private final MapView map;
    private final ProcessesView processes;
    private final DecisionsView decisions;
    private final SteadyRecommendations recommendations =
            new SteadyRecommendations(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    private final PolicyView policy;
    private final ScreenChoice screenChoice;
    private final ActivityView activity = new ActivityView();
    private final StatusLine status;
    private final BorderPane screens = new BorderPane();
    private final FontIcon themeIcon = new FontIcon(Feather.MOON);
    private final Runnable toggleTheme;
    private final SnapshotFeed feed;

    /**
     * Creates the content of the window, which shows the snapshots of {@code operator}.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     * @param toggleTheme switches between the light and the dark theme
     */
    public ConsoleContent(Operator operator, Clock clock, Executor fxThread, Runnable toggleTheme) {
        this.toggleTheme = toggleTheme;
        HomePalette palette = new HomePalette();
        MapModel model = new MapModel();
        Toasts toasts = new Toasts();
        mapController = new MapController(
                operator, model, toasts, fxThread, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        DrainModel drainModel = new DrainModel();
        drainController = new DrainController(operator, drainModel, toasts, fxThread);
        DetachModel detachModel = new DetachModel();
        detachController = new DetachController(operator, detachModel, toasts, fxThread);
        map = new MapView(model, mapController, drainController, detachController, palette, clock);
        ProgramCommands commands = commands(model);
        processes = new ProcessesView(operator, commands, toasts, palette, fxThread, Runnable::run);
        decisions = new DecisionsView(recommendations, commands, toasts);
        PolicyModel policyModel = new PolicyModel(ZoneId.systemDefault());
        policy = new PolicyView(policyModel, new PolicyController(operator, policyModel, fxThread));
        status = new StatusLine(clock);
        StackPane centre = new StackPane(
                screens,
                new PlanLayer(drainModel, drainController, new DrainView(drainModel, drainController)),
                new PlanLayer(detachModel, detachController, new DetachView(detachModel, detachController, palette)),
                toasts);
        StackPane.setAlignment(toasts, Pos.BOTTOM_RIGHT);
        screenChoice = new ScreenChoice(screens)
                .addScreen("Map", Feather.GRID, map)
                .addScreen("Processes", Feather.LIST, processes)
                .addScreen(DECISIONS, Feather.COMPASS, decisions)
                .addScreen("Policy", Feather.SLIDERS, policy);
        setCenter(centre);
        setTop(bar());
        setBottom(new VBox(activity, status));
        sceneProperty().subscribe(this::addAccelerators);
        feed = new SnapshotFeed(operator, fxThread, this::show);
    }

    /** Returns commands that go through the map's controller, so the user can undo each move. */
    private ProgramCommands commands(MapModel model) {
        return new ProgramCommands() {
            @Override
            public void move(List<ProcessKey> programs, Destination to) {
                programs.forEach(program -> mapController.move(program, to));
            }

            @Override
            public void chooseNode(List<ProcessKey> programs) {
                showScreen("Map");
            }

            @Override
            public void drag(List<ProcessKey> programs) {
                showScreen("Map");
            }

            @Override
            public boolean isMoving(ProcessKey program) {
                return model.isMoving(program);
            }
        };
    }

    private HBox bar() {
        Label title = Controls.label("console-title", "Fulcrum");
        Button undo = Controls.iconButton("undo", new FontIcon(Feather.CORNER_UP_LEFT), "Undo the last move (Ctrl+Z)");
        undo.setOnAction(event -> mapController.undo());
        Button theme = Controls.iconButton("theme", themeIcon, "Switch between light and dark theme (Ctrl+T)");
        theme.setOnAction(event -> toggleTheme.run());
        HBox bar = new HBox(16, title, screenChoice, Controls.space(), undo, theme);
        bar.setAlignment(Pos.CENTER_LEFT);
        bar.getStyleClass().add("console-bar");
        return bar;
    }

    private void addAccelerators(Scene scene) {
        if (scene != null) {
            screenChoice.addAccelerators(scene);
            scene.getAccelerators().put(UNDO, mapController::undo);
            scene.getAccelerators().put(new KeyCodeCombination(KeyCode.T, KeyCombination.SHORTCUT_DOWN), toggleTheme);
        }
    }

    private void show(ClusterSnapshot snapshot) {
        mapController.apply(snapshot);
        drainController.apply(snapshot);
        detachController.apply(snapshot);
        SnapshotIndex cluster = new SnapshotIndex(snapshot);
        recommendations.apply(cluster);
        processes.show(cluster);
        decisions.show(cluster);
        policy.show(cluster);
        screenChoice.showCount(DECISIONS, recommendations.shown().size());
        activity.show(snapshot);
        status.show(snapshot);
    }

    /** Shows the screen with the given name. */
    public void showScreen(String name) {
        screenChoice.show(name);
    }

    /** Shows a text about the current connection in the status line. */
    public void showConnection(String text) {
        status.connection(text);
    }

    /** Updates the icon of the theme button. The icon shows the theme that a click would select. */
    public void showTheme(Theme current) {
        themeIcon.setIconCode(current == Theme.LIGHT ? Feather.MOON : Feather.SUN);
    }

    /** Ends the subscription to snapshots. */
    @Override
    public void close() {
        feed.close();
    }
}
