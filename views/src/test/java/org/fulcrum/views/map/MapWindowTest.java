package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.isFocused;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.event.Event;
import javafx.scene.Node;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.paint.Paint;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.Theme;
import org.junit.jupiter.api.Test;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.Start;
import org.testfx.util.WaitForAsyncUtils;

/** Tests drags, keys and menus of the map. */
class MapWindowTest extends MapWindow {
    @Start
    void start(Stage stage) {
        open(stage);
    }

    @Test
    void aChipDraggedOntoACardMovesItsProcess(FxRobot robot) throws TimeoutException {
        robot.drag(CHIP).dropTo(CARD_N2);
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(KEY, operator.moveRequests.getFirst().process());
        assertEquals(
                new Destination.Node("n2"), operator.moveRequests.getFirst().to());
        show(new ClusterBuilder()
                .processes(PROCESSES_AT_HOME)
                .activities(Samples.streaming(KEY, "n1", "n2", 1, 4))
                .build());
        until(() -> text(robot, CHIP).contains("streaming 25 %"));
        operator.moveRequests.getFirst().answer().complete(Samples.moved("n1", "n2"));
        show(Samples.cluster(Samples.process("n1", 7, "n2"), Samples.process("n2", 9, "n2")));
        until(() -> robot.lookup(CARD_N2 + " " + CHIP).tryQuery().isPresent());
        until(() -> text(robot, ".toasts").contains("moved from n1 to n2: 96.0 MiB"));
        assertTrue(text(robot, ".toasts").contains("Move back"));
    }

    @Test
    void hoveringShowsThatPreflightRunsAndThenItsResult(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        until(() -> text(robot, "#verdict").contains("Checking n2"));
        operator.preflightRequests.getFirst().answer().complete(POSSIBLE);
        until(() -> text(robot, "#verdict").contains("about 96 MiB to send, frozen for about 40 ms"));
        assertTrue(hasPseudoClass(robot, CARD_N2, "possible"));
        assertTrue(robot.lookup("#drag-ghost").query().isVisible());
        assertTrue(hasPseudoClass(robot, CHIP, "lifted"));
    }

    @Test
    void aDropOnAnImpossibleTargetOnlyShowsTheReason(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        until(() -> operator.preflightRequests.size() == 1);
        operator.preflightRequests.getFirst().answer().complete(IMPOSSIBLE);
        until(() -> hasPseudoClass(robot, CARD_N2, "impossible"));
        assertTrue(text(robot, "#verdict").contains("shares memory with pid 8"));
        robot.drop();
        until(() -> text(robot, ".toasts").contains("shares memory with pid 8"));
        assertTrue(operator.moveRequests.isEmpty());
    }

    @SecondTier
    @Test
    void aDropOnTheCurrentNodeOnlyShowsTheReason(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N1 + " .node-facts");
        until(() -> text(robot, "#verdict").contains("already runs on n1"));
        robot.drop();
        WaitForAsyncUtils.waitForFxEvents();
        assertTrue(operator.moveRequests.isEmpty());
    }

    @Test
    void escapeEndsADrag(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        robot.press(KeyCode.ESCAPE).release(KeyCode.ESCAPE);
        until(() -> model.drag().isEmpty());
        robot.drop();
        WaitForAsyncUtils.waitForFxEvents();
        assertTrue(operator.moveRequests.isEmpty());
        assertTrue(!robot.lookup("#drag-ghost").query().isVisible());
    }

    @SecondTier
    @Test
    void aDropBetweenTheCardsMovesNothing(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        robot.moveTo(scene.getWindow().getX() + 600, scene.getWindow().getY() + 650);
        robot.drop();
        until(() -> model.drag().isEmpty());
        assertTrue(operator.moveRequests.isEmpty());
    }

    @Test
    void aDragContinuesWhenNewSnapshotsArrive(FxRobot robot) throws TimeoutException {
        Node chip = robot.lookup(CHIP).query();
        dragOver(robot, CARD_N2);
        for (int pid = 20; pid < 30; pid++) {
            show(Samples.cluster(
                    Samples.process("n1", 7, "n1"), Samples.process("n2", 9, "n2"), Samples.process("n3", pid, "n2")));
        }
        assertSame(chip, robot.lookup(CHIP).query());
        robot.drop();
        until(() -> operator.moveRequests.size() == 1);
    }

    @SecondTier
    @Test
    void aDragContinuesWhenItsProcessMovesToAnotherNode(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        show(Samples.cluster(Samples.process("n1", 7, "n3"), Samples.process("n2", 9, "n2")));
        assertTrue(robot.lookup(CARD_N1 + " " + CHIP).tryQuery().isPresent(), "the layout is frozen during a drag");
        robot.drop();
        until(() -> robot.lookup("#card-n3 " + CHIP).tryQuery().isPresent());
        until(() -> operator.moveRequests.size() == 1);
        until(() -> model.drag().isEmpty());
        assertEquals(
                new Destination.Node("n2"), operator.moveRequests.getFirst().to());
    }

    @SecondTier
    @Test
    void aDragEndsWhenItsProcessEnds(FxRobot robot) throws TimeoutException {
        dragOver(robot, CARD_N2);
        show(Samples.cluster(Samples.process("n2", 9, "n2")));
        until(() -> text(robot, ".toasts").contains("ended during the drag"));
        robot.drop();
        WaitForAsyncUtils.waitForFxEvents();
        assertTrue(operator.moveRequests.isEmpty());
        robot.drag("#chip-n2-9").dropTo(CARD_N1);
        until(() -> operator.moveRequests.size() == 1);
    }

    @Test
    void theKeyboardMovesAProcess(FxRobot robot) throws TimeoutException {
        focusChip(robot);
        robot.type(KeyCode.M);
        until(() -> robot.lookup("#node-chooser").tryQuery().isPresent());
        until(() -> scene.getFocusOwner() instanceof ListView<?>);
        until(() -> operator.preflightRequests.size() == 2);
        operator.preflightRequests.getFirst().answer().complete(POSSIBLE);
        until(() -> text(robot, "#node-chooser").contains("Can move to n2: about 96 MiB"));
        robot.type(KeyCode.ENTER);
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(
                new Destination.Node("n2"), operator.moveRequests.getFirst().to());
        until(() -> scene.getFocusOwner() == robot.lookup(CHIP).query());
    }

    @SecondTier
    @Test
    void escapeClosesTheNodeChooser(FxRobot robot) throws TimeoutException {
        focusChip(robot);
        robot.type(KeyCode.M);
        until(() -> scene.getFocusOwner() instanceof ListView<?>);
        robot.type(KeyCode.ESCAPE);
        until(() -> scene.getFocusOwner() == robot.lookup(CHIP).query());
        assertTrue(operator.moveRequests.isEmpty());
    }

    @Test
    void keysSendAProcessHomeAndUndoTheMove(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(Samples.process("n1", 7, "n2")));
        focusChip(robot);
        robot.type(KeyCode.H);
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(new Destination.Home(), operator.moveRequests.getFirst().to());
        operator.moveRequests.getFirst().answer().complete(Samples.moved("n2", "n1"));
        show(atHome());
        until(() -> text(robot, ".toasts").contains("moved from n2 to n1"));
        assertSame(robot.lookup(CHIP).query(), scene.getFocusOwner());
        robot.press(KeyCode.CONTROL, KeyCode.Z).release(KeyCode.Z, KeyCode.CONTROL);
        until(() -> operator.moveRequests.size() == 2);
        assertEquals(new Destination.Node("n2"), operator.moveRequests.get(1).to());
    }

    @SecondTier
    @Test
    void arrowKeysMoveTheFocusBetweenChips(FxRobot robot) throws TimeoutException {
        focusChip(robot);
        robot.type(KeyCode.RIGHT);
        until(() -> scene.getFocusOwner() == robot.lookup("#chip-n2-9").query());
        robot.type(KeyCode.LEFT);
        until(() -> scene.getFocusOwner() == robot.lookup(CHIP).query());
    }

    @Test
    void theMenuOfAChipSendsItsProcessHome(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(Samples.process("n1", 7, "n2")));
        robot.rightClickOn(CHIP);
        robot.clickOn("Send home to n1");
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(new Destination.Home(), operator.moveRequests.getFirst().to());
    }

    @Test
    void theMenuAndTheButtonOfACardOpenItsMaintenance(FxRobot robot) throws TimeoutException {
        robot.rightClickOn(CARD_N2 + " .node-name");
        until(() -> robot.lookup("#node-maintain").tryQuery().isPresent());
        assertTrue(hasPseudoClass(robot, "#node-open", "disabled"), "the node already takes processes");
        robot.clickOn("#node-maintain");
        robot.clickOn(CARD_N1 + " .card-maintain");
        until(() -> commands.recorded.equals(List.of("maintain [n2]", "maintain [n1]")));
    }

    @SecondTier
    @Test
    void shiftF10OpensTheMenuOfACard(FxRobot robot) throws TimeoutException {
        // If a menu opens under the mouse pointer, the pointer selects an item. So the pointer is moved away.
        robot.moveTo(CARD_N1 + " .node-name");
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.press(KeyCode.SHIFT).type(KeyCode.F10).release(KeyCode.SHIFT);
        until(() -> isFocused(robot, "#node-maintain"));

        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("maintain [n2]")));
    }

    /** Creates the key event directly, because the keyboard of Xvfb has no menu key. */
    @SecondTier
    @Test
    void theMenuKeyOpensTheMenuOfACard(FxRobot robot) throws TimeoutException {
        KeyEvent menuKey = new KeyEvent(KeyEvent.KEY_PRESSED, "", "", KeyCode.CONTEXT_MENU, false, false, false, false);
        robot.moveTo(CARD_N1 + " .node-name");
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.interact(() -> Event.fireEvent(robot.lookup(CARD_N2).query(), menuKey));
        until(() -> isFocused(robot, "#node-maintain"));
        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("maintain [n2]")));
    }

    @Test
    void aDrainingNodeShowsProgressAndCanBeReopenedByKey(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(Samples.draining(4)));
        until(() -> text(robot, CARD_N2).contains("draining, 4 left"));
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.type(KeyCode.O);
        until(() -> commands.recorded.equals(List.of("open n2")));
    }

    @Test
    void selectedChipsAreDraggedTogether(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(
                Samples.process("n1", 7, "n1"), Samples.process("n1", 8, "n1"), Samples.process("n1", 10, "n1")));
        robot.clickOn(CHIP).press(KeyCode.CONTROL).clickOn("#chip-n1-10").release(KeyCode.CONTROL);
        show(Samples.cluster(
                Samples.process("n1", 7, "n1"), Samples.process("n1", 8, "n1"), Samples.process("n1", 10, "n1")));
        robot.drag(CHIP).dropTo(CARD_N2);
        until(() -> operator.moveRequests.size() == 2);
        assertEquals(
                List.of(7, 10),
                operator.moveRequests.stream().map(move -> move.process().pid()).toList());
    }

    @Test
    void aCardShowsTheSpeedOfItsProcessors(FxRobot robot) {
        assertTrue(
                text(robot, CARD_N2).matches("(?s).*4 CPUs at 2600 MHz,\\W+speed 0.90.*"), () -> text(robot, CARD_N2));
    }

    @Test
    void cardsWithOldInformationAreMarkedAsStaleOrSilent(FxRobot robot) throws TimeoutException {
        show(new ClusterBuilder()
                .nodes(
                        Samples.node("n1"),
                        new NodeBuilder("n2").ageMillis(9_000).build(),
                        new NodeBuilder("n3").ageMillis(60_000).build())
                .build());
        until(() -> hasPseudoClass(robot, CARD_N2, "stale"));
        assertTrue(hasPseudoClass(robot, "#card-n3", "silent"));
        assertTrue(text(robot, "#card-n3").contains("silent 60 s"));
    }

    @Test
    void lightAndDarkThemeHaveDifferentCardColours(FxRobot robot) {
        Paint light = cardBackground(robot);
        robot.interact(() -> Theme.DARK.apply(scene));
        assertNotEquals(light, cardBackground(robot));
        robot.interact(() -> Theme.LIGHT.apply(scene));
        assertEquals(light, cardBackground(robot));
    }

    @Test
    void selectedNodesShareOneMaintenance(FxRobot robot) throws TimeoutException {
        robot.clickOn(CARD_N2 + " .node-name")
                .press(KeyCode.CONTROL)
                .clickOn(CARD_N1 + " .node-name")
                .release(KeyCode.CONTROL)
                .type(KeyCode.M);
        until(() -> commands.recorded.equals(List.of("maintain [n1, n2]")));
    }
}
