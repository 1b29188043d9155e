package org.fulcrum.app.gallery;

import static org.fulcrum.views.Windows.saveScreenshot;
import static org.fulcrum.views.Windows.text;
import static org.fulcrum.views.Windows.until;

import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.scene.Scene;
import javafx.scene.input.KeyCode;
import javafx.stage.Stage;
import org.fulcrum.app.ConsoleContent;
import org.fulcrum.app.WindowCommands;
import org.fulcrum.views.Display;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Theme;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the console with sample data of several sites. Saves screenshots in target/pictures. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class SitesWindowTest {

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private Scene scene;

    @SuppressWarnings("NullAway.Init")
    private ConsoleContent console;

    @Start
    void start(Stage stage) {
        SampleOperator operator = new SampleOperator(SampleSites.snapshot(Instant.EPOCH));
        console =
                new ConsoleContent(operator, operator.clock(), Platform::runLater, WindowCommands.onlyTheme(() -> {}));
        console.showConnection("sample content");
        scene = new Scene(console, 1280, 860);
        Windows.open(stage, scene);
    }

    @AfterEach
    void closeConsole(FxRobot robot) {
        robot.interact(console::close);
    }

    @ParameterizedTest
    @EnumSource(Theme.class)
    void sitesAreLanesAndDetachingNeedsConfirmation(Theme theme, FxRobot robot) throws TimeoutException, IOException {
        robot.interact(() -> theme.apply(scene));
        until(() -> robot.lookup("#lane-library").tryQuery().isPresent());
        saveScreenshot(robot, scene, "lanes-" + theme.lowerCaseName());

        robot.interact(() -> robot.lookup("#lane-physics").query().requestFocus());
        robot.type(KeyCode.D);
        until(() -> text(robot, "#detach-headline").startsWith("1 local program at physics"));
        saveScreenshot(robot, scene, "detach-" + theme.lowerCaseName());
        until(() -> robot.lookup("#detach-confirm").query().isFocused());
        robot.type(KeyCode.ENTER);
        until(() -> text(robot, "#detach-error").contains("this is the gallery"));
        saveScreenshot(robot, scene, "detach-refused-" + theme.lowerCaseName());
        robot.type(KeyCode.ESCAPE);
        until(() -> robot.lookup("#lane-physics").query().isFocused());

        robot.interact(() -> robot.lookup("#lane-chemistry").query().requestFocus());
        saveScreenshot(robot, scene, "lanes-below-" + theme.lowerCaseName());
        robot.type(KeyCode.D);
        until(() -> text(robot, "#detach-headline").startsWith("1 of 1 program not home yet"));
        saveScreenshot(robot, scene, "detaching-" + theme.lowerCaseName());
        robot.type(KeyCode.ESCAPE);
    }
}
