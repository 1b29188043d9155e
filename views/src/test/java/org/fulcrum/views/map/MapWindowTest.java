package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.isFocused;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javafx.application.Platform;
import javafx.event.Event;
import javafx.geometry.Bounds;
import javafx.geometry.Point2D;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Labeled;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.layout.Region;
import javafx.scene.layout.StackPane;
import javafx.scene.paint.Color;
import javafx.scene.paint.Paint;
import javafx.scene.text.Text;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.HomePalette;
import org.fulcrum.views.kit.SnapshotIndex;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;
import org.testfx.util.WaitForAsyncUtils;

/** Tests the map with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class MapWindowTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 7);
    private static final ProcessSnapshot[] PROCESSES_AT_HOME = {
        Samples.process("n1", 7, "n1"), Samples.process("n2", 9, "n2")
    };
    private static final String CHIP = "#" + ProcessChip.id(KEY);
    private static final String CARD_N1 = "#card-n1";
    private static final String CARD_N2 = "#card-n2";
    private static final Verdict POSSIBLE = Verdict.of(List.of(), 96L << 20, 38.5);
    private static final Verdict IMPOSSIBLE =
            Verdict.of(List.of(Reason.blocker("shared", "shares memory with pid 8")), 0, 0);

    private final ScriptedOperator operator = new ScriptedOperator();
    private final MapModel model = new MapModel();
    private final Toasts toasts = new Toasts();
    private final MapController controller = new MapController(
            operator, model, toasts, Platform::runLater, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    private final AskedCommands commands = new AskedCommands();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private Scene scene;

    @Start
    void start(Stage stage) {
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
        until(() -> text(robot, "#verdict").contains("about 96.0 MiB to send, frozen for about 38.5 ms"));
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
        until(() -> text(robot, "#node-chooser").contains("Can move to n2: about 96.0 MiB"));
        robot.type(KeyCode.ENTER);
        until(() -> operator.moveRequests.size() == 1);
        assertEquals(
                new Destination.Node("n2"), operator.moveRequests.getFirst().to());
        until(() -> scene.getFocusOwner() == robot.lookup(CHIP).query());
    }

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
    void theMenuOfACardDrainsItsNode(FxRobot robot) throws TimeoutException {
        robot.rightClickOn(CARD_N2 + " .node-name");
        until(() -> robot.lookup("#node-drain").tryQuery().isPresent());
        assertTrue(hasPseudoClass(robot, "#node-open", "disabled"), "the node already takes processes");
        robot.clickOn("#node-drain");
        until(() -> commands.recorded.equals(List.of("drain n2")));
    }

    @Test
    void shiftF10OpensTheMenuOfACard(FxRobot robot) throws TimeoutException {
        // If a menu opens under the mouse pointer, the pointer selects an item. So the pointer is moved away.
        robot.moveTo(CARD_N1 + " .node-name");
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.press(KeyCode.SHIFT).type(KeyCode.F10).release(KeyCode.SHIFT);
        until(() -> isFocused(robot, "#node-drain"));
        robot.type(KeyCode.DOWN);
        until(() -> isFocused(robot, "#node-cordon"));
        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("cordon n2")));
    }

    /** Creates the key event directly, because the keyboard of Xvfb has no menu key. */
    @Test
    void theMenuKeyOpensTheMenuOfACard(FxRobot robot) throws TimeoutException {
        KeyEvent menuKey = new KeyEvent(KeyEvent.KEY_PRESSED, "", "", KeyCode.CONTEXT_MENU, false, false, false, false);
        robot.moveTo(CARD_N1 + " .node-name");
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.interact(() -> Event.fireEvent(robot.lookup(CARD_N2).query(), menuKey));
        until(() -> isFocused(robot, "#node-drain"));
        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("drain n2")));
    }

    @Test
    void aDrainingNodeShowsProgressAndCanBeReopenedByKey(FxRobot robot) throws TimeoutException {
        show(Samples.cluster(Samples.draining(4)));
        until(() -> text(robot, CARD_N2).contains("draining, 4 left"));
        robot.interact(() -> robot.lookup(CARD_N2).query().requestFocus());
        robot.type(KeyCode.C);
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
        show(Samples.cluster(drained, Samples.process("n2", 9, "n1")));
        until(() -> text(robot, CARD_N2).contains("safe to switch off: no"));
        assertFalse(hasPseudoClass(robot, CARD_N2 + " .standing-badge", "drained"));
        show(Samples.cluster(drained));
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

    @Test
    void aCardShowsTheSpeedOfItsProcessors(FxRobot robot) {
        assertTrue(text(robot, CARD_N2).contains("4 CPUs at 2600 MHz, speed 0.90"));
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

    private static ClusterSnapshot atHome() {
        return Samples.cluster(PROCESSES_AT_HOME);
    }

    private void show(ClusterSnapshot snapshot) {
        Windows.runAndWait(() -> controller.apply(new SnapshotIndex(snapshot)));
    }

    private void dragOver(FxRobot robot, String target) throws TimeoutException {
        robot.drag(CHIP).moveTo(target);
        until(() -> model.drag().filter(drag -> drag.over().isPresent()).isPresent());
    }

    private static void focusChip(FxRobot robot) {
        robot.interact(() -> robot.lookup(CHIP).query().requestFocus());
    }

    private static Paint cardBackground(FxRobot robot) {
        Region card = robot.lookup(CARD_N1).queryAs(Region.class);
        robot.interact(card::applyCss);
        return card.getBackground().getFills().getFirst().getFill();
    }

    /** Returns all visible text in the matching controls and their children. */
    private static String text(FxRobot robot, String query) {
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
