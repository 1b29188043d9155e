package org.fulcrum.views.kit;

import static org.fulcrum.views.Windows.until;

import java.util.concurrent.TimeoutException;
import javafx.scene.Scene;
import javafx.scene.control.Tooltip;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.StackPane;
import javafx.stage.Stage;
import org.fulcrum.views.Display;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the pane with the shortened texts. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class FullTextLayerWindowTest {
    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private FullTextLayer layer;

    @Start
    void start(Stage stage) {
        layer = new FullTextLayer();
        stage.setScene(new Scene(new StackPane(layer), 900, 600));
        stage.show();
    }

    @Test
    void escapeClosesThePaneAlsoWhileATooltipShows(FxRobot robot) throws TimeoutException {
        robot.interact(() -> layer.showTextsOf(layer));
        robot.clickOn("#full-texts");
        robot.interact(() -> {
            Tooltip tooltip = Controls.tooltip("a whole text");
            tooltip.show(layer.getScene().getWindow(), 0, 0);
        });

        robot.type(KeyCode.ESCAPE);

        until(() -> !layer.isVisible());
    }
}
