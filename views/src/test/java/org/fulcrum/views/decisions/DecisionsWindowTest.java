package org.fulcrum.views.decisions;

import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedArchive;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;
import org.testfx.util.WaitForAsyncUtils;

/** Tests the list of recommended moves with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class DecisionsWindowTest {

    private final RecordedCommands commands = new RecordedCommands();
    private final List<String> orderedMoves = commands.orders;
    private final ManualClock clock = new ManualClock();
    private final SteadyRecommendations steady = new SteadyRecommendations(clock::millis);

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private DecisionsView view;

    @Start
    void start(Stage stage) {
        view = new DecisionsView(
                steady,
                commands,
                commands,
                new Toasts(),
                new RoomPane(new ScriptedJobs(), new Toasts(), Runnable::run),
                new HistoryPane(new ScriptedArchive(), Clock.systemUTC(), Runnable::run));
        Scene scene = new Scene(view, 1100, 600);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        apply(snapshot(recommendation("n1", 7), recommendation("n2", 9)));
    }

    @Test
    void theButtonAppliesItsRecommendation(FxRobot robot) throws TimeoutException {
        robot.clickOn("#apply-n2-9");
        until(() -> orderedMoves.equals(List.of("n2:9 to n3")));
        until(() -> !robot.lookup("#apply-n2-9").query().isVisible());
    }

    @Test
    void aRecommendationUnderThePointerIsAppliedAsShown(FxRobot robot) throws TimeoutException {
        robot.moveTo("#apply-n2-9");
        show(snapshot(new Recommendation(new ProcessKey("n2", 9), "n2", "n1", "x", 50, 1, List.of())));
        robot.clickOn(MouseButton.PRIMARY);
        until(() -> orderedMoves.equals(List.of("n2:9 to n3")));
    }

    @Test
    void enterAppliesTheSelectedRecommendation(FxRobot robot) throws TimeoutException {
        focusFirstRow(robot);
        robot.type(KeyCode.DOWN, KeyCode.ENTER);
        until(() -> orderedMoves.equals(List.of("n2:9 to n3")));
    }

    @Test
    void enterAppliesNothingWhenTheSelectedRecommendationHasDisappeared(FxRobot robot) throws TimeoutException {
        focusFirstRow(robot);
        robot.moveTo("#decisions-mode");
        show(snapshot(recommendation("n2", 9)));
        ListView<?> list = robot.lookup("#decisions-list").queryListView();
        until(() -> list.getItems().size() == 1);
        robot.type(KeyCode.ENTER);
        WaitForAsyncUtils.waitForFxEvents();
        assertTrue(orderedMoves.isEmpty(), orderedMoves::toString);
    }

    @Test
    void spaceShowsTheReasons(FxRobot robot) throws TimeoutException {
        focusFirstRow(robot);
        robot.type(KeyCode.SPACE);
        until(() -> robot.lookup("cost 4 here").tryQuery().isPresent());
        robot.type(KeyCode.SPACE);
        until(() -> robot.lookup("cost 4 here").tryQuery().isEmpty());
    }

    @Test
    void anEmptyListExplainsWhyItIsEmpty(FxRobot robot) throws TimeoutException {
        robot.moveTo("#decisions-mode");
        show(snapshot());
        until(() -> robot.lookup("#decisions-nothing").tryQuery().isPresent());
        assertEquals(
                "No recommendations: no program would save 5 s or more on another node.",
                robot.lookup("#decisions-nothing").queryAs(Label.class).getText());
    }

    private static Recommendation recommendation(String home, int pid) {
        return new Recommendation(
                new ProcessKey(home, pid), home, "n3", "leaves a crowded node", 12, 96L << 20, List.of("cost 4 here"));
    }

    private static ClusterSnapshot snapshot(Recommendation... recommendations) {
        return new ClusterBuilder()
                .processes(Samples.process("n1", 7, "n1"), Samples.process("n2", 9, "n2"))
                .policy(Samples.policy("manual", 1))
                .recommendations(recommendations)
                .build();
    }

    /** Moves the focus to the list and selects its first row. */
    private static void focusFirstRow(FxRobot robot) {
        robot.interact(() -> {
            ListView<?> list = robot.lookup("#decisions-list").queryListView();
            list.requestFocus();
            list.getSelectionModel().select(0);
        });
    }

    private void show(ClusterSnapshot snapshot) {
        clock.advanceSeconds(10);
        Windows.runAndWait(() -> apply(snapshot));
    }

    private void apply(ClusterSnapshot snapshot) {
        SnapshotIndex cluster = new SnapshotIndex(snapshot);
        steady.apply(cluster);
        view.show(cluster);
    }
}
