package org.fulcrum.views.sites;

import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.scene.Scene;
import javafx.scene.control.Button;
import javafx.scene.control.ProgressBar;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.StackPane;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.views.Display;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanLayer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the detach pane with mouse and keyboard. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class DetachWindowTest {
    private static final ProcessSnapshot LOCAL_PROCESS = Samples.process("n1", 7, "n3");
    private static final ProcessSnapshot GUEST = Samples.process("n4", 9, "n2");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final DetachModel model = new DetachModel();
    private final DetachController controller = new DetachController(operator, model, new Toasts(), Platform::runLater);

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private Button screenButton;

    @Start
    void start(Stage stage) {
        screenButton = new Button("behind");
        Scene scene = new Scene(
                new StackPane(
                        screenButton,
                        new PlanLayer(model, controller, () -> new DetachView(model, controller, new HomePalette()))),
                1000,
                640);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        controller.apply(new SnapshotIndex(clusterWithAttachedSite()));
    }

    private static ClusterSnapshot clusterWithAttachedSite() {
        return Samples.twoSites(Samples.site("b", true, 1, 1), 1)
                .processes(LOCAL_PROCESS, GUEST)
                .build();
    }

    @Test
    void aSiteIsDetachedByKeyboard(FxRobot robot) throws TimeoutException {
        robot.interact(() -> controller.detach("b"));
        until(() -> text(robot, "#detach-headline").equals("1 local program at b and 1 guest from b will move home."));
        until(() -> robot.lookup("#detach-confirm").query().isFocused());
        assertEquals(2, robot.lookup("#detach-processes .home-badge").queryAll().size());
        assertFalse(robot.lookup("#detach-attach").query().isVisible());
        robot.type(KeyCode.ENTER);
        until(() -> operator.siteRequests.size() == 1);
        assertEquals(SiteOrder.DETACH, operator.siteRequests.getFirst().order());
        until(() -> robot.lookup("#detach-confirm").query().isDisabled());

        operator.siteRequests.getFirst().answer().complete(Samples.policy("full", 2));
        until(() -> text(robot, "#detach-headline").startsWith("2 of 2 programs not home yet"));
        show(Samples.twoSites(Samples.site("b", false, 1, 0), 2)
                .processes(GUEST)
                .build());
        until(() -> robot.lookup("#detach-progress").queryAs(ProgressBar.class).getProgress() == 0.5);
        assertEquals("detached, 1 left", text(robot, "#detach-view .site-badge"));

        show(Samples.twoSites(Samples.site("b", false, 0, 0), 2).build());
        until(() -> text(robot, "#detach-headline").startsWith("No local program runs at b any more"));
        assertFalse(robot.lookup("#detach-progress").query().isVisible());
        assertEquals("detached", text(robot, "#detach-view .site-badge"));
        until(() -> robot.lookup("#detach-close").query().isFocused());
        robot.type(KeyCode.ENTER);
        until(() -> robot.lookup("#detach-view").tryQuery().isEmpty());
    }

    @Test
    void anErrorIsShownInThePane(FxRobot robot) throws TimeoutException {
        robot.interact(() -> controller.detach("b"));
        until(() -> robot.lookup("#detach-confirm").tryQuery().isPresent());
        robot.clickOn("#detach-confirm");
        until(() -> operator.siteRequests.size() == 1);
        operator.siteRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may detach a site"));
        until(() -> text(robot, "#detach-error").equals("only root may detach a site"));
        assertFalse(robot.lookup("#detach-confirm").query().isDisabled());
    }

    @Test
    void attachingAgainClosesThePane(FxRobot robot) throws TimeoutException {
        show(Samples.twoSites(Samples.site("b", false, 0, 1), 2)
                .processes(LOCAL_PROCESS)
                .build());
        robot.interact(() -> controller.detach("b"));
        until(() -> robot.lookup("#detach-attach")
                .tryQuery()
                .filter(node -> node.isVisible())
                .isPresent());
        robot.clickOn("#detach-attach");
        until(() -> operator.siteRequests.size() == 1);
        assertEquals(SiteOrder.ATTACH, operator.siteRequests.getFirst().order());
        operator.siteRequests.getFirst().answer().complete(Samples.policy("full", 3));
        until(() -> robot.lookup("#detach-view").tryQuery().isEmpty());
        assertTrue(model.subject().isEmpty());
    }

    @Test
    void escapeClosesThePaneAndRestoresTheFocus(FxRobot robot) throws TimeoutException {
        robot.interact(screenButton::requestFocus);
        robot.interact(() -> controller.detach("b"));
        until(() -> robot.lookup("#detach-confirm").query().isFocused());
        robot.type(KeyCode.ESCAPE);
        until(() -> model.subject().isEmpty());
        until(screenButton::isFocused);
        assertTrue(operator.siteRequests.isEmpty());
    }

    private void show(ClusterSnapshot snapshot) {
        Windows.runAndWait(() -> controller.apply(new SnapshotIndex(snapshot)));
    }
}
