package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.until;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javafx.application.Platform;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Labeled;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.scene.layout.Region;
import javafx.scene.layout.StackPane;
import javafx.scene.paint.Paint;
import javafx.scene.text.Text;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.Display;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.cards.ProcessChip;
import org.fulcrum.views.map.model.AskedCommands;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.util.WaitForAsyncUtils;

/** A window with the map of three nodes, for tests with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
abstract class MapWindow {
    static final ProcessKey KEY = new ProcessKey("n1", 7);
    static final ProcessSnapshot[] PROCESSES_AT_HOME = {Samples.process("n1", 7, "n1"), Samples.process("n2", 9, "n2")};
    static final String CHIP = "#" + ProcessChip.id(KEY);
    static final String CARD_N1 = "#card-n1";
    static final String CARD_N2 = "#card-n2";
    static final Verdict POSSIBLE = Verdict.of(List.of(), 96L << 20, 38.5);
    static final Verdict IMPOSSIBLE = Verdict.of(List.of(Reason.blocker("shared", "shares memory with pid 8")), 0, 0);

    final ScriptedOperator operator = new ScriptedOperator();
    final MapModel model = new MapModel();
    final Toasts toasts = new Toasts();
    final MapController controller = new MapController(
            operator, model, toasts, Platform::runLater, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    final AskedCommands commands = new AskedCommands();

    @SuppressWarnings("NullAway.Init") // open() runs before every test
    Scene scene;

    void open(Stage stage) {
        ChooserLayer chooser = new ChooserLayer(model, controller);
        MapView view = new MapView(
                model,
                controller,
                commands.forMap(chooser::chooseFor),
                new HomePalette(),
                Clock.fixed(Samples.TAKEN_AT, ZoneOffset.UTC));
        StackPane.setAlignment(toasts, Pos.BOTTOM_RIGHT);
        scene = new Scene(new StackPane(view, chooser, toasts), 1240, 700);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        controller.apply(new SnapshotIndex(atHome()));
    }

    @AfterEach
    void releaseMouseAndKeys(FxRobot robot) {
        robot.release(MouseButton.PRIMARY);
        robot.release(KeyCode.ESCAPE);
        WaitForAsyncUtils.waitForFxEvents();
    }

    static ClusterSnapshot atHome() {
        return Samples.cluster(PROCESSES_AT_HOME);
    }

    void show(ClusterSnapshot snapshot) {
        Windows.runAndWait(() -> controller.apply(new SnapshotIndex(snapshot)));
    }

    void dragOver(FxRobot robot, String target) throws TimeoutException {
        robot.drag(CHIP).moveTo(target);
        until(() -> model.drag().filter(drag -> drag.over().isPresent()).isPresent());
    }

    static void focusChip(FxRobot robot) {
        robot.interact(() -> robot.lookup(CHIP).query().requestFocus());
    }

    static Paint cardBackground(FxRobot robot) {
        Region card = robot.lookup(CARD_N1).queryAs(Region.class);
        robot.interact(card::applyCss);
        return card.getBackground().getFills().getFirst().getFill();
    }

    /** Returns all visible text in the matching controls and their children. */
    static String text(FxRobot robot, String query) {
        return robot
                .from(robot.lookup(query).queryAll())
                .lookup((Node node) -> node instanceof Labeled || node instanceof Text)
                .queryAll()
                .stream()
                .filter(Windows::isShown)
                .map(node -> node instanceof Labeled labeled ? labeled.getText() : ((Text) node).getText())
                .collect(Collectors.joining("\n"));
    }
}
