package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import javafx.geometry.Bounds;
import javafx.geometry.Point2D;
import javafx.scene.Node;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.Region;
import javafx.scene.paint.Color;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.model.Zoom;
import org.junit.jupiter.api.Test;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.Start;
import org.testfx.util.WaitForAsyncUtils;

/** Tests what cards show, and the tiles of a large cluster. */
@SecondTier
class CardsAndTilesWindowTest extends MapWindow {
    @Start
    void start(Stage stage) {
        open(stage);
    }

    @Test
    void nodeThatIsBackKeepsItsHeightAndOffersTheDismissal(FxRobot robot) throws TimeoutException {
        ClusterBuilder cluster = new ClusterBuilder().nodes(Samples.node("n1"), Samples.node("n2"));
        show(cluster.build());
        robot.moveTo(0, 0); // under the pointer, no card changes its height
        until(() -> text(robot, CARD_N2).contains("No program runs here"));
        double height = robot.lookup(CARD_N2).queryAs(Region.class).getMinHeight();

        NodeLoss death = Samples.death("n2", Samples.process("n2", 9, "n2"));
        show(cluster.losses(new NodeLoss("n2", death.site(), death.since(), true, death.programs()))
                .build());
        until(() -> text(robot, CARD_N2).contains("Dismiss outage: 1 program lost"));

        assertEquals(height, robot.lookup(CARD_N2).queryAs(Region.class).getMinHeight());
        robot.clickOn(CARD_N2 + " .past-loss");
        until(() -> operator.dismissed.equals(List.of("n2")));
    }

    @Test
    void aForgottenDeadNodeKeepsACardWithItsLossesAndCannotBeDrained(FxRobot robot) throws TimeoutException {
        show(new ClusterBuilder()
                .nodes(Samples.node("n1"))
                .losses(Samples.death("n2", Samples.process("n2", 9, "n2")))
                .build());
        until(() -> text(robot, CARD_N2).contains("1 program lost"));
        assertTrue(text(robot, CARD_N2).contains("n2:9  ada  xz"));
        assertEquals(
                Color.BLACK,
                robot.lookup(CARD_N2)
                        .queryAs(Region.class)
                        .getBorder()
                        .getStrokes()
                        .getFirst()
                        .getTopStroke());
        robot.clickOn(CARD_N2 + " .node-name").type(KeyCode.D).clickOn(CARD_N2 + " .loss-dismiss");
        until(() -> operator.dismissed.equals(List.of("n2")));
        assertEquals(List.of(), commands.recorded);
    }

    @Test
    void aFullCardCountsItsOtherProgramsAndLeadsToThem(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(IntStream.rangeClosed(1, 40)
                .mapToObj(pid -> Samples.process("n1", pid, "n1"))
                .toArray(ProcessSnapshot[]::new)));
        assertEquals(8, robot.lookup(CARD_N1 + " .process-chip").queryAll().size());
        robot.clickOn("and 32 more");
        until(() -> commands.recorded.equals(List.of("show n1")));
    }

    @Test
    void aDrainedNodeIsGreenOnlyWhenNoProgramNeedsIt(FxRobot robot) throws TimeoutException {
        NodeAvailability drained = NodeAvailability.of(NodeAvailability.State.DRAINED);
        robot.interact(() -> controller.apply(ScriptedJobs.neededBy(1, "n2", Samples.cluster(drained))));
        until(() -> text(robot, CARD_N2).contains("safe to switch off: no"));
        assertFalse(hasPseudoClass(robot, CARD_N2 + " .standing-badge", "drained"));
        robot.interact(() -> controller.apply(ScriptedJobs.neededBy(0, "n2", Samples.cluster(drained))));
        until(() -> hasPseudoClass(robot, CARD_N2 + " .standing-badge", "drained"));
    }

    @Test
    void theColourOfANodeFollowsTheProcessorsThatAreWantedNow(FxRobot robot) {
        show(new ClusterBuilder()
                .nodes(
                        new NodeBuilder("n1").processors(1, 0).build(),
                        new NodeBuilder("n2").processors(4, 6).build())
                .build());
        assertFalse(hasPseudoClass(robot, CARD_N1 + " .load-bar", "over"));
        assertTrue(hasPseudoClass(robot, CARD_N2 + " .load-bar", "over"));
    }

    @Test
    void cardsFillTheWidthAndChipsShowLongNodeNames(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(Samples.process("compute07", 7, "n1")));
        until(() -> text(robot, "#chip-compute07-7 .home-badge").equals("compute07\ncompute07"));
        Node last = robot.lookup("#card-n3").query();
        assertEquals(scene.getWidth(), last.localToScene(last.getLayoutBounds()).getMaxX(), 30);
    }

    @Test
    void aProgramIsDraggedFromTheCardOfOneTileOntoAnotherTile(FxRobot robot) throws TimeoutException {
        show(thousandNodes());
        assertEquals(Set.of(), robot.lookup(".node-card").queryAll());
        robot.clickOn(tile("n1"));
        until(() -> robot.lookup(CHIP).tryQuery().isPresent());
        robot.drag(CHIP).moveTo(tile("n42"));
        until(() -> text(robot, "#verdict").contains("Checking n42"));
        robot.drop();
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(
                new Destination.Node("n42"), operator.moveRequests.getFirst().to());
    }

    @Test
    void zoomingLeadsFromATileToItsCardAndCreatesOnlyVisibleCards(FxRobot robot) throws TimeoutException {
        show(thousandNodes());
        robot.clickOn(tile("n200")).type(KeyCode.RIGHT).type(KeyCode.ENTER);
        until(() -> model.zoom() == Zoom.CARDS
                && scene.getFocusOwner() instanceof NodeCard card
                && card.name().equals("n201"));
        assertTrue(robot.lookup(".node-card").queryAll().size() <= 12);
        assertTrue(robot.bounds(scene).query().contains(tile("n201")));
    }

    private static ClusterSnapshot thousandNodes() {
        return new ClusterBuilder()
                .nodes(IntStream.rangeClosed(1, 1_000)
                        .mapToObj(number -> Samples.node("n" + number))
                        .toArray(NodeSnapshot[]::new))
                .processes(PROCESSES_AT_HOME)
                .build();
    }

    /** Returns the centre of a node on the screen. */
    private Point2D tile(String node) {
        return WaitForAsyncUtils.waitForAsyncFx(30_000, () -> {
            scene.getRoot().layout();
            Bounds bounds =
                    ((MapView) scene.lookup(".map-view")).sceneBounds(node).orElseThrow();
            return scene.getRoot().localToScreen(bounds.getCenterX(), bounds.getCenterY());
        });
    }
}
