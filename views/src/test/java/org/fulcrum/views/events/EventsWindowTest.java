package org.fulcrum.views.events;

import static org.fulcrum.views.Windows.runAndWait;
import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.scene.Scene;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.ScriptedArchive;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the table of events with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class EventsWindowTest {
    private static final ClusterEvent OLD_MOVE = ScriptedArchive.move(7_200, 1, "n2");
    private static final ClusterEvent DEATH = ScriptedArchive.death(300, "n3");
    private static final ClusterEvent MOVE = ScriptedArchive.move(60, 2, "n4");

    private final ScriptedArchive archive = new ScriptedArchive();
    private final ManualClock clock = new ManualClock();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private EventsView view;

    @Start
    void start(Stage stage) {
        archive.events.addAll(List.of(OLD_MOVE, DEATH, MOVE));
        view = new EventsView(archive, notice -> {}, clock, Runnable::run, Runnable::run);
        Scene scene = new Scene(view, 1024, 470);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        view.show(new ClusterBuilder().index());
    }

    private static boolean shows(FxRobot robot, ClusterEvent... events) {
        return List.copyOf(robot.lookup("#event-table").queryTableView().getItems())
                .equals(List.of(events));
    }

    @Test
    void eventsAreFilteredByPeriodKindAndText(FxRobot robot) throws TimeoutException {
        until(() -> shows(robot, MOVE, DEATH, OLD_MOVE));
        runAndWait(() -> robot.lookup("#event-period")
                .queryComboBox()
                .getSelectionModel()
                .select(2));
        until(() -> shows(robot, MOVE, DEATH));
        runAndWait(() ->
                robot.lookup("#event-kind").queryComboBox().getSelectionModel().select(1));
        until(() -> shows(robot, MOVE));
        robot.clickOn("#event-filter").write("n2");
        until(() -> shows(robot) && text(robot, "#event-count").equals("0 of 3 events"));
    }

    @Test
    void newEventsWaitForThePointerToLeaveAndTheSelectionStays(FxRobot robot) throws TimeoutException {
        robot.clickOn("death");
        ClusterEvent newest = ScriptedArchive.move(0, 3, "n2");
        archive.events.add(newest);
        clock.advanceSeconds(5);
        runAndWait(() -> view.show(new ClusterBuilder().index()));
        assertTrue(shows(robot, MOVE, DEATH, OLD_MOVE));
        assertEquals("4 events; move the pointer off the table to see 1 new", text(robot, "#event-count"));
        robot.moveTo("#event-filter");
        until(() -> shows(robot, newest, MOVE, DEATH, OLD_MOVE));
        assertTrue(text(robot, "#event-details").startsWith("2026-01-02 03:59:05 CET  death n3"));
    }
}
