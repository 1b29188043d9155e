package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.isFocused;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javafx.application.Platform;
import javafx.event.Event;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Labeled;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.stage.PopupWindow;
import javafx.stage.Stage;
import javafx.stage.Window;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.testing.SecondTier;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;
import org.testfx.util.WaitForAsyncUtils;

/** Tests the map of several sites with mouse and keyboard. */
@SecondTier
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class LanesWindowTest {
    private static final String LANE_A = "#lane-a";
    private static final String LANE_B = "#lane-b";
    private static final String CHIP = "#" + ProcessChip.id(new ProcessKey("n1", 7));

    private final MapModel model = new MapModel();
    private final MapController controller =
            new MapController(new ScriptedOperator(), model, new Toasts(), Platform::runLater, () -> 0);
    private final AskedCommands commands = new AskedCommands();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private Scene scene;

    @Start
    void start(Stage stage) {
        MapView view = new MapView(
                model,
                controller,
                commands.forMap(keys -> {}),
                new HomePalette(),
                Clock.fixed(Samples.TAKEN_AT, ZoneOffset.UTC));
        scene = new Scene(view, 1240, 860);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        controller.apply(new SnapshotIndex(clusterWith(Samples.site("b", true, 1, 1))));
    }

    @AfterEach
    void closeMenus(FxRobot robot) {
        robot.interact(() -> List.copyOf(Window.getWindows()).stream()
                .filter(PopupWindow.class::isInstance)
                .forEach(Window::hide));
    }

    /** Returns a cluster in which one process of site a runs at site b, and one process of site b runs at site a. */
    private static ClusterSnapshot clusterWith(SiteSnapshot siteB) {
        return Samples.twoSites(siteB, 1)
                .processes(Samples.process("n1", 7, "n3"), Samples.process("n4", 9, "n2"))
                .build();
    }

    @Test
    void theLocalLaneIsFirstAndEachLaneContainsItsNodes(FxRobot robot) {
        assertTrue(top(robot, LANE_A) < top(robot, "#card-n1"));
        assertTrue(top(robot, "#card-n2") < top(robot, LANE_B));
        assertTrue(top(robot, LANE_B) < top(robot, "#card-n3"));
        assertTrue(robot.lookup("#card-n3 " + CHIP).tryQuery().isPresent());
    }

    @Test
    void aLaneHeaderShowsStateAgeAndFiguresOfItsSite(FxRobot robot) {
        assertEquals(
                "a, local site, 0.3 s, 2 nodes, 8 CPUs, Load, 5.00 of 8 CPUs wanted, Memory, 8.00 of 32.0 GiB",
                text(robot, LANE_A));
        assertEquals(
                "b, its guests have priority 1 here, attached, 1 local program there, 1 guest here, 0.9 s, 2 nodes, 8 CPUs, Load, 2.00 of 8 CPUs wanted, Memory, 16.0 of 32.0 GiB",
                text(robot, LANE_B));
    }

    @Test
    void aDetachedSiteShowsHowManyProcessesAreLeft(FxRobot robot) throws TimeoutException {
        show(clusterWith(Samples.site("b", false, 1, 1)));
        until(() -> text(robot, LANE_B).contains("detached, 2 left"));
        show(clusterWith(Samples.site("b", false, 0, 0)));
        until(() -> text(robot, LANE_B).contains("detached, 0 local programs there"));
        assertTrue(hasPseudoClass(robot, LANE_B + " .site-badge", "detached"));
    }

    @Test
    void aSiteWithoutReportShowsItsConflictButNoFigures(FxRobot robot) throws TimeoutException {
        show(clusterWith(Samples.siteWithoutReport("b")));
        until(() -> text(robot, LANE_B)
                .equals("b, no partner, attached, 0 local programs there, 0 guests here, no information yet, Local"
                        + " nodes disagree: priority 1 on n1"));
    }

    @Test
    void aSingleSiteHasNoLaneHeaderAndCardsAreReused(FxRobot robot) throws TimeoutException {
        Node card = robot.lookup("#card-n1").query();
        show(Samples.cluster(Samples.process("n1", 7, "n2")));
        until(() -> robot.lookup(".lane-header").tryQuery().isEmpty());
        until(() -> robot.lookup("#card-n2 " + CHIP).tryQuery().isPresent());
        assertSame(card, robot.lookup("#card-n1").query());
        show(clusterWith(Samples.site("b", true, 1, 1)));
        until(() -> robot.lookup("#card-n3 " + CHIP).tryQuery().isPresent());
        assertSame(card, robot.lookup("#card-n1").query());
        assertEquals(2, robot.lookup(".lane-header").queryAll().size());
    }

    @Test
    void theMenuOfALaneDetachesItsSite(FxRobot robot) throws TimeoutException {
        robot.rightClickOn(LANE_B + " .lane-name");
        until(() -> robot.lookup("#site-detach").tryQuery().isPresent());
        assertTrue(hasPseudoClass(robot, "#site-attach", "disabled"), "the site is already attached");
        robot.clickOn("#site-detach");
        until(() -> commands.recorded.equals(List.of("detach b")));
    }

    @Test
    void theButtonOfALaneOpensItsMenu(FxRobot robot) throws TimeoutException {
        robot.clickOn(LANE_B + " .lane-more");
        until(() -> robot.lookup("#site-detach").tryQuery().isPresent());
        assertFalse(robot.lookup(LANE_A + " .lane-more").query().isVisible(), "the local site cannot be detached");
    }

    @Test
    void shiftF10OpensTheMenuOfALane(FxRobot robot) throws TimeoutException {
        show(clusterWith(Samples.site("b", false, 0, 0)));
        // If a menu opens under the mouse pointer, the pointer selects an item. So the pointer is moved away.
        robot.moveTo(LANE_A + " .lane-name");
        focus(robot, LANE_B);
        robot.press(KeyCode.SHIFT).type(KeyCode.F10).release(KeyCode.SHIFT);
        until(() -> isFocused(robot, "#site-detach"));
        robot.type(KeyCode.DOWN);
        until(() -> isFocused(robot, "#site-attach"));
        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("attach b")));
    }

    /** Creates the key event directly, because the keyboard of Xvfb has no menu key. */
    @Test
    void theMenuKeyOpensTheMenuOfALane(FxRobot robot) throws TimeoutException {
        KeyEvent menuKey = new KeyEvent(KeyEvent.KEY_PRESSED, "", "", KeyCode.CONTEXT_MENU, false, false, false, false);
        robot.moveTo(LANE_A + " .lane-name");
        focus(robot, LANE_B);
        robot.interact(() -> Event.fireEvent(robot.lookup(LANE_B).query(), menuKey));
        until(() -> isFocused(robot, "#site-detach"));
        robot.type(KeyCode.ENTER);
        until(() -> commands.recorded.equals(List.of("detach b")));
    }

    @Test
    void keyDDetachesASiteAndKeyAAttachesItAgain(FxRobot robot) throws TimeoutException {
        focus(robot, LANE_B);
        robot.type(KeyCode.A).type(KeyCode.D);
        until(() -> commands.recorded.equals(List.of("detach b")));
        show(clusterWith(Samples.site("b", false, 0, 1)));
        robot.type(KeyCode.A);
        until(() -> commands.recorded.equals(List.of("detach b", "attach b")));
    }

    @Test
    void theLocalSiteHasNoMenu(FxRobot robot) {
        robot.rightClickOn(LANE_A + " .lane-name");
        robot.type(KeyCode.D);
        WaitForAsyncUtils.waitForFxEvents();
        assertTrue(robot.lookup("#site-detach").tryQuery().isEmpty());
        assertSame(robot.lookup(LANE_A).query(), scene.getFocusOwner());
        assertEquals(List.of(), commands.recorded);
    }

    @Test
    void aClickedElementReceivesTheFocus(FxRobot robot) {
        for (String clicked : List.of(LANE_B, "#card-n3", CHIP)) {
            robot.clickOn(robot.lookup(clicked + (clicked.equals(CHIP) ? " .chip-command" : " .caption"))
                    .<Node>query());
            assertSame(robot.lookup(clicked).query(), scene.getFocusOwner());
        }
    }

    @Test
    void tabMovesTheFocusFromChipsToTheNextLane(FxRobot robot) throws TimeoutException {
        focus(robot, "#card-n2");
        robot.type(KeyCode.TAB);
        until(() -> robot.lookup("#chip-n4-9").query().isFocused());
        robot.type(KeyCode.TAB);
        until(() -> robot.lookup(LANE_B).query().isFocused());
    }

    @Test
    void arrowKeysMoveTheFocusToTheNextLane(FxRobot robot) throws TimeoutException {
        focus(robot, "#chip-n4-9");
        robot.type(KeyCode.RIGHT);
        until(() -> robot.lookup(CHIP).query().isFocused());
    }

    @Test
    void nodesOfAnotherSiteCannotBeDrainedOrCordoned(FxRobot robot) throws TimeoutException {
        focus(robot, "#card-n3");
        robot.type(KeyCode.D).type(KeyCode.C);
        robot.rightClickOn("#card-n3 .node-name");
        until(() -> robot.lookup("#node-elsewhere").tryQuery().isPresent());
        assertTrue(robot.lookup("#node-drain").tryQuery().isEmpty());
        assertEquals(List.of(), commands.recorded);
    }

    private void show(ClusterSnapshot snapshot) {
        Windows.runAndWait(() -> controller.apply(new SnapshotIndex(snapshot)));
    }

    private static void focus(FxRobot robot, String query) {
        robot.interact(() -> robot.lookup(query).query().requestFocus());
    }

    private static double top(FxRobot robot, String query) {
        Node node = robot.lookup(query).query();
        return node.localToScene(node.getLayoutBounds()).getMinY();
    }

    /** Returns all visible text in the matching controls and their children. */
    private static String text(FxRobot robot, String query) {
        return robot
                .from(robot.lookup(query).queryAll())
                .lookup((Node node) -> node instanceof Labeled)
                .queryAllAs(Labeled.class)
                .stream()
                .filter(Windows::isShown)
                .map(Labeled::getText)
                .filter(text -> text != null && !text.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
