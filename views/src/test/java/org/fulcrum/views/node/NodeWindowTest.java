package org.fulcrum.views.node;

import static org.fulcrum.views.Windows.runAndWait;
import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import javafx.scene.Scene;
import javafx.scene.input.KeyCode;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedArchive;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.data.HomePalette;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the screen of one node with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class NodeWindowTest {
    private final ScriptedArchive archive = new ScriptedArchive();
    private final RecordedCommands commands = new RecordedCommands();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private NodeView view;

    @Start
    void start(Stage stage) {
        archive.events.addAll(List.of(ScriptedArchive.move(900, 7, "n2"), ScriptedArchive.death(60, "n3")));
        view = new NodeView(
                archive, new ScriptedJobs(), commands, commands, new HomePalette(), new ManualClock(), Runnable::run);
        Scene scene = new Scene(view, 1024, 470);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        view.show(ScriptedJobs.neededBy(
                2,
                "n1",
                Samples.twoSites(Samples.site("b", true, 0, 0), 1)
                        .processes(Samples.process("n1", 7, "n2"), Samples.process("n1", 8, "n2"))
                        .build()));
    }

    @Test
    void theFirstNodeIsShownAndAnotherNodeCanBeFoundAndDrained(FxRobot robot) throws TimeoutException {
        assertEquals("n1", text(robot, "#node-title"));
        assertEquals("safe to switch off: no, 2 jobs need it", text(robot, "#node-switch-off"));
        robot.clickOn("#node-filter").write("2").type(KeyCode.ENTER);
        until(() -> text(robot, "#node-program-count").equals("2 programs here (2 guests)"));
        robot.clickOn("8").clickOn("#node-move").clickOn("#node-screen-maintain");
        until(() -> commands.orders.equals(List.of("choose [n1:8]", "maintain [n2]")));
    }

    @Test
    void chartsShowOnlyTheSamplesAndEventsOfTheChosenNode(FxRobot robot) throws TimeoutException {
        runAndWait(() -> view.select("n2"));
        List<NodeSample> samples = IntStream.of(600, 590, 580, 20, 10)
                .mapToObj(ago -> new NodeSample(Samples.TAKEN_AT.minusSeconds(ago), 4, 2, 100, 50, 0))
                .toList();
        runAndWait(() -> archive.sampleRequests.getLast().complete(samples));
        runAndWait(() -> archive.sampleRequests.getFirst().complete(List.of()));
        until(() -> robot.lookup("#node-memory .plot-line").queryAll().size() == 2);
        assertEquals(1, robot.lookup("#node-memory .plot-mark").queryAll().size());
    }

    @Test
    void deadNodesAndNodesOfOtherSitesCannotBeDrained(FxRobot robot) {
        runAndWait(() -> view.select("n4"));
        assertTrue(robot.lookup("#node-screen-maintain").query().isDisabled());
        runAndWait(() -> {
            view.show(new ClusterBuilder()
                    .losses(Samples.death("n3", Samples.process("n1", 9, "n3")))
                    .index());
            view.select("n3");
        });
        assertEquals("Died at 2026-01-02 04:03:05 CET. 1 program was lost with it.", text(robot, "#node-state"));
        assertTrue(robot.lookup("#node-screen-maintain").query().isDisabled());
        assertEquals(
                1, robot.lookup("#node-programs").queryTableView().getItems().size());
    }
}
