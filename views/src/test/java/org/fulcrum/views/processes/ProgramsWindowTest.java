package org.fulcrum.views.processes;

import static org.fulcrum.views.Windows.runAndWait;
import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import javafx.scene.Scene;
import javafx.scene.control.TableView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the table of programs with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class ProgramsWindowTest {
    private final ScriptedOperator operator = new ScriptedOperator();
    private final RecordedCommands commands = new RecordedCommands();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private ProcessesView view;

    @Start
    void start(Stage stage) {
        view = new ProcessesView(
                operator,
                commands,
                commands,
                notice -> {},
                new HomePalette(),
                ZoneOffset.UTC,
                Runnable::run,
                Runnable::run);
        Scene scene = new Scene(view, 1024, 470);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        view.show(cluster(101, 102, 103, 104).index());
    }

    /** Returns a cluster whose programs run on the crowded node n2. A higher pid gets more processor time. */
    private static ClusterBuilder cluster(int... pids) {
        return new ClusterBuilder()
                .nodes(
                        Samples.node("n1"),
                        new NodeBuilder("n2").processors(1, 4).build())
                .processes(IntStream.of(pids)
                        .mapToObj(pid -> Samples.working("n1", pid, "n2", pid % 100, 0))
                        .toArray(ProcessSnapshot[]::new));
    }

    private void show(ClusterBuilder cluster) {
        runAndWait(() -> view.show(cluster.index()));
    }

    private static List<Integer> pids(FxRobot robot) {
        TableView<ProgramEntry> table = robot.lookup("#process-table").queryTableView();
        return table.getItems().stream().map(program -> program.key().pid()).toList();
    }

    @Test
    void selectionAndShiftAnchorFollowTheirProgramsThroughUpdates(FxRobot robot) throws TimeoutException {
        robot.clickOn("102").moveTo("#process-filter");
        show(cluster(50, 51, 101, 102, 103, 104));
        robot.press(KeyCode.SHIFT).clickOn("103").release(KeyCode.SHIFT);
        robot.press(KeyCode.CONTROL).clickOn("50").release(KeyCode.CONTROL).moveTo("#process-filter");
        show(cluster(50, 102, 103, 104));
        robot.clickOn("#programs-best");
        until(() -> commands.orders.size() == 3);
        assertEquals(Set.of("n1:50 to best", "n1:102 to best", "n1:103 to best"), Set.copyOf(commands.orders));
    }

    @Test
    void rowsKeepTheirPlacesUnderThePointer(FxRobot robot) throws TimeoutException {
        robot.clickOn("CPU").clickOn("CPU");
        until(() -> pids(robot).equals(List.of(104, 103, 102, 101)));
        robot.moveTo("103");
        show(cluster(101, 102, 103, 190));
        assertEquals(List.of(104, 103, 102, 101, 190), pids(robot));
        robot.moveTo("#process-filter");
        show(cluster(101, 102, 103, 190));
        assertEquals(List.of(190, 103, 102, 101), pids(robot));
    }

    @Test
    void selectedProgramsAreDraggedTogether(FxRobot robot) throws TimeoutException {
        robot.clickOn("101").press(KeyCode.SHIFT).clickOn("103").release(KeyCode.SHIFT);
        robot.drag("102", MouseButton.PRIMARY).dropBy(120, 90);
        until(() -> commands.orders.equals(List.of("drag [n1:101, n1:102, n1:103]")));
    }

    @Test
    void aLostProgramIsMarkedAndCannotBeMoved(FxRobot robot) throws TimeoutException {
        robot.moveTo("#process-filter");
        show(cluster(101).losses(Samples.death("n3", Samples.process("n1", 77, "n3"))));
        robot.clickOn("77").type(KeyCode.B);
        until(() -> text(robot, "#why-slow-text").contains("lost with n3"));
        assertTrue(robot.lookup("77")
                .query()
                .getParent()
                .getPseudoClassStates()
                .toString()
                .contains("lost"));
        assertTrue(robot.lookup("#programs-move").query().isDisabled());
        assertEquals(List.of(), commands.orders);
    }

    @Test
    void aProgramFromTheSearchIsRevealedDiagnosedAndMoved(FxRobot robot) throws TimeoutException {
        show(cluster(IntStream.rangeClosed(1, 200).toArray()));
        runAndWait(() -> view.filter("n1:19"));
        assertEquals(11, pids(robot).size());
        runAndWait(() -> view.select(new ProcessKey("n1", 150)));
        until(() -> robot.lookup("150").tryQuery().filter(Windows::isShown).isPresent());
        robot.clickOn("#programs-never").clickOn("#programs-class").clickOn("#programs-class-urgent");
        robot.clickOn("#why-slow-move");
        until(() -> commands.orders.equals(List.of("n1:150 to n1")));
        assertEquals(
                List.of(
                        ProcessTerms.Change.NOT_AUTOMATIC,
                        new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.URGENT), Optional.empty())),
                operator.termsRequests.stream()
                        .map(ScriptedOperator.TermsRequest::change)
                        .toList());
    }
}
