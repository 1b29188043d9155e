package org.fulcrum.app.gallery;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.saveScreenshot;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import javafx.geometry.Bounds;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.control.Slider;
import javafx.scene.control.Tooltip;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.scene.text.Text;
import javafx.stage.Stage;
import javafx.stage.Window;
import javafx.stage.WindowEvent;
import org.fulcrum.app.ConsolePreferences;
import org.fulcrum.app.ConsoleWindows;
import org.fulcrum.app.MemoryPreferences;
import org.fulcrum.app.WindowSize;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.views.Display;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the overview and the window around it with a generated cluster. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class OverviewWindowTest {
    private final GeneratedCluster cluster = new GeneratedCluster(12, 48);
    private final SampleOperator operator = new SampleOperator(cluster);

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private ConsoleWindows windows;

    @Start
    void start(Stage primary) {
        // The size of a console's window is fixed, and would stay for later tests of the primary window.
        Stage stage = new Stage();
        stage.setX(0);
        stage.setY(0);
        windows = new ConsoleWindows(
                stage,
                new ConsolePreferences(new MemoryPreferences()),
                Theme.LIGHT,
                new WindowSize(1500, 900),
                () -> {});
        windows.showCluster(operator, operator.clock(), "sample content through " + "10.0.0.1[7800], ".repeat(40));
        stage.toFront();
    }

    @AfterEach
    void closeConsole(FxRobot robot) {
        robot.release(MouseButton.PRIMARY);
        robot.interact(() -> {
            windows.close();
            windows.scene().getWindow().hide();
        });
    }

    @SecondTier
    @Test
    void aLongListOfSeedsLeavesTheFiguresOfTheStatusLineWhole(FxRobot robot) throws TimeoutException {
        until(() -> robot.lookup("#status-members .text")
                .tryQueryAs(Text.class)
                .filter(text -> text.getText().equals("11 nodes, 0 observers"))
                .isPresent());
        assertEquals("partial on 11 of 11 nodes", Windows.text(robot, "#automation"));
    }

    @Test
    void theSliderShowsANodeBeforeItsDeathAndTakesNoOrders(FxRobot robot) throws TimeoutException, IOException {
        until(() -> hasPseudoClass(robot, "#card-node3", "dead"));
        robot.interact(
                () -> robot.lookup("#history-slider").queryAs(Slider.class).setValue(0.5));
        until(() -> Windows.text(robot, "#history-time").equals("2026-11-22 11:15:00 UTC"));
        assertFalse(hasPseudoClass(robot, "#card-node3", "dead"));
        robot.clickOn("#card-node3 .job-chip").type(KeyCode.M);
        assertTrue(robot.lookup("#node-chooser").tryQuery().isEmpty());
        saveScreenshot(robot, windows.scene(), "history");
        robot.clickOn("#history-now");
        until(() -> hasPseudoClass(robot, "#card-node3", "dead"));
    }

    @SecondTier
    @Test
    void aLongTooltipWraps(FxRobot robot) throws TimeoutException {
        Label connection = robot.lookup("#status-connection").queryAs(Label.class);
        Tooltip tooltip = connection.getTooltip();
        robot.interact(() -> tooltip.show(connection, 100, 100));
        until(() -> tooltip.getHeight() > 100 && tooltip.getWidth() < 600);
        robot.interact(tooltip::hide);
    }

    @SecondTier
    @Test
    void theZoomButtonsChangeBetweenCardsAndTiles(FxRobot robot) throws TimeoutException, IOException {
        robot.clickOn("#zoom-out");
        until(() -> robot.lookup(".node-card").tryQuery().isEmpty()
                && robot.lookup(".tile-grid").tryQuery().isPresent());
        saveScreenshot(robot, windows.scene(), "large-tiles");
        robot.clickOn("#zoom-in");
        until(() -> robot.lookup(".node-card").queryAll().size() == 12);
    }

    @Test
    void aSearchLeadsToANode(FxRobot robot) throws TimeoutException, IOException {
        robot.clickOn("#figure-nodes").push(KeyCode.CONTROL, KeyCode.K);
        until(() -> Windows.isFocused(robot, "#search-field"));
        robot.write("node7");
        until(() -> robot.lookup("#search-matches").queryListView().getItems().size() > 1);
        saveScreenshot(robot, windows.scene(), "search");
        robot.type(KeyCode.ENTER);
        until(() -> Windows.text(robot, "#node-title").equals("node7"));
    }

    @SecondTier
    @Test
    void rowsOfTheTableAreDraggedOntoTheMap(FxRobot robot) throws TimeoutException {
        robot.clickOn("#screen-programs").clickOn("#process-filter").write("node2:210");
        until(() -> robot.lookup("#process-table").queryTableView().getItems().size() < 10);
        robot.clickOn("2100").type(KeyCode.RIGHT);
        until(() -> robot.lookup("2101").tryQuery().isPresent());
        robot.clickOn("2103").press(KeyCode.CONTROL).clickOn("2101").release(KeyCode.CONTROL);
        robot.drag("2101").moveBy(30, 0);
        until(() -> robot.lookup("#card-node4")
                .tryQuery()
                .filter(card -> card.getLayoutBounds().getWidth() > 0)
                .isPresent());
        robot.moveTo("#card-node1");
        until(() -> robot.lookup("2 of 2 programs can move").tryQuery().isPresent());
        robot.drop();
        until(() -> robot.lookup((Node node) ->
                        node instanceof Text text && text.getText().startsWith("0 of 2 programs moved"))
                .tryQuery()
                .isPresent());
    }

    @SecondTier
    @Test
    void rowsThatNeedAttentionStayUnderThePointer(FxRobot robot) throws TimeoutException {
        robot.moveTo("#attention-title").moveTo("#attention-memory-node7");
        Bounds before = robot.bounds(robot.lookup("#attention-memory-node7").<Node>query())
                .query();
        until(() -> Window.getWindows().stream()
                .anyMatch(window -> window instanceof Tooltip tooltip
                        && tooltip.getText().contains("node7")
                        && tooltip.getY() > before.getCenterY()));
        operator.publish(cluster.snapshot((int) -Duration.ofMinutes(10).dividedBy(Duration.ofMillis(200))));
        until(() -> robot.lookup("#attention-dead-node3").query().isDisabled());
        // A list of tasks takes its new height in a second pass.
        robot.interact(() -> windows.scene().getRoot().layout());
        robot.interact(() -> windows.scene().getRoot().layout());
        assertEquals(
                before,
                robot.bounds(robot.lookup("#attention-memory-node7").<Node>query())
                        .query());
        robot.moveTo("#figure-nodes");
        until(() -> robot.lookup("#attention-dead-node3").tryQuery().isEmpty());
    }

    @SecondTier
    @Test
    void controlAndPlusEnlargesTheTextAndControlAndZeroRestoresIt(FxRobot robot) throws TimeoutException {
        robot.clickOn("#figure-nodes");
        double height = robot.bounds(robot.lookup("#figure-nodes").<Node>query())
                .query()
                .getHeight();
        robot.push(KeyCode.CONTROL, KeyCode.EQUALS);
        until(() -> robot.bounds(robot.lookup("#figure-nodes").<Node>query())
                        .query()
                        .getHeight()
                > 1.05 * height);
        robot.push(KeyCode.CONTROL, KeyCode.DIGIT0);
        until(() -> Math.abs(robot.bounds(robot.lookup("#figure-nodes").<Node>query())
                                .query()
                                .getHeight()
                        - height)
                < 1);
    }

    @SecondTier
    @Test
    void aSecondWindowShowsTheSameClusterAndClosesAlone(FxRobot robot) throws TimeoutException {
        robot.clickOn("#window-menu").clickOn("New window (Ctrl+N)");
        until(() -> robot.lookup("#card-node1").queryAll().size() == 2);
        Window second = Window.getWindows().getLast();
        robot.interact(() -> second.fireEvent(new WindowEvent(second, WindowEvent.WINDOW_CLOSE_REQUEST)));
        until(() -> robot.lookup("#card-node1").queryAll().size() == 1);
        assertTrue(windows.scene().getWindow().isShowing());
    }
}
