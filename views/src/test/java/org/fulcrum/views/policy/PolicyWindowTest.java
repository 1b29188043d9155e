package org.fulcrum.views.policy;

import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.scene.Scene;
import javafx.scene.control.RadioButton;
import javafx.scene.control.TextField;
import javafx.scene.input.KeyCode;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Display;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the policy screen with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class PolicyWindowTest {

    private final ScriptedOperator operator = new ScriptedOperator();
    private final PolicyModel model = new PolicyModel(ZoneOffset.UTC);

    @Start
    void start(Stage stage) {
        PolicyView view = new PolicyView(
                model,
                new PolicyController(operator, model, Platform::runLater),
                new ScheduleSettings(operator, Clock.systemUTC(), Platform::runLater));
        Scene scene = new Scene(view, 1000, 560);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        model.apply(new ClusterBuilder().policy(Samples.policy("full", 1)).index());
    }

    @Test
    void aClickChangesThePolicyOfTheCluster(FxRobot robot) throws TimeoutException {
        robot.clickOn("#automation-manual");
        until(() -> text(robot, "#policy-question").contains("from full to manual?"));
        assertTrue(operator.policyRequests.isEmpty(), "one click must not change the policy");
        robot.clickOn("#policy-confirm");
        until(() -> operator.policyRequests.size() == 1);
        assertEquals(
                Map.of("automation", "manual"),
                operator.policyRequests.getFirst().changes());
        assertTrue(
                isSelected(robot, "full") && !isSelected(robot, "manual"),
                "the old value stays selected until the answer arrives");
        operator.policyRequests.getFirst().answer().complete(Samples.policy("manual", 2));
        until(() -> isSelected(robot, "manual") && !isSelected(robot, "full"));
        until(() -> text(robot, "#policy-answer").equals("Changed for all nodes: automation manual."));
    }

    @Test
    void arrowKeysMoveTheFocusAndSpaceChangesThePolicy(FxRobot robot) throws TimeoutException {
        robot.interact(() -> robot.lookup("#automation-full").query().requestFocus());
        robot.type(KeyCode.UP);
        until(() -> robot.lookup("#automation-partial").query().isFocused());
        assertTrue(operator.policyRequests.isEmpty(), "moving the focus must not change the policy");
        robot.type(KeyCode.SPACE);
        until(() -> robot.lookup("#policy-confirm").query().isFocused());
        robot.type(KeyCode.SPACE);
        until(() -> operator.policyRequests.size() == 1);
        assertEquals(
                Map.of("automation", "partial"),
                operator.policyRequests.getFirst().changes());
    }

    @Test
    void parameterIsTypedAndConfirmedWithTheKeyboard(FxRobot robot) throws TimeoutException {
        TextField field = robot.lookup("#parameter-memoryThreshold").queryAs(TextField.class);
        assertEquals("0.9", field.getText());
        robot.interact(() -> {
            field.requestFocus();
            field.selectAll();
        });
        robot.write("0.8").type(KeyCode.ENTER);
        until(() -> robot.lookup("#policy-confirm").query().isFocused());
        assertTrue(text(robot, "#policy-question").startsWith("Change memoryThreshold to 0.8 on 3 nodes?"));

        robot.type(KeyCode.SPACE);

        until(() -> operator.policyRequests.size() == 1);
        assertEquals(
                Map.of("memoryThreshold", "0.8"),
                operator.policyRequests.getFirst().changes());
    }

    @Test
    void aRefusedChangeShowsItsReason(FxRobot robot) throws TimeoutException {
        robot.clickOn("#aggressiveness-5");
        robot.clickOn("#policy-confirm");
        until(() -> operator.policyRequests.size() == 1);
        operator.policyRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may"));
        until(() -> text(robot, "#policy-answer").contains("only root may"));
        assertFalse(robot.lookup("#aggressiveness-5").queryAs(RadioButton.class).isSelected());
    }

    @Test
    void aChangeByAnotherUserIsShownAutomatically(FxRobot robot) throws TimeoutException {
        robot.interact(() -> model.apply(
                new ClusterBuilder().policy(Samples.policy("manual", 2)).index()));
        until(() -> isSelected(robot, "manual"));
        assertTrue(text(robot, "#policy-author").contains("root@n3"));
    }

    private static boolean isSelected(FxRobot robot, String automation) {
        return robot.lookup("#automation-" + automation)
                .queryAs(RadioButton.class)
                .isSelected();
    }
}
