package org.fulcrum.app.gallery;

import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.TableView;
import org.fulcrum.app.ConsoleContent;
import org.fulcrum.app.ScreenName;
import org.fulcrum.app.WindowCommands;
import org.fulcrum.testing.TestRun;
import org.fulcrum.views.Display;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Screenshot;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.node.NodeView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.util.WaitForAsyncUtils;

/** Writes pictures of every screen to target/pictures/screens, in both themes. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class PicturesWindowTest {
    private static final Path FOLDER = Path.of("target", "pictures", "screens");

    static List<Arguments> sizes() {
        Arguments smallest = Arguments.of(1024, 640);
        return TestRun.quickOrFull(
                List.of(smallest), List.of(smallest, Arguments.of(1600, 1000), Arguments.of(2560, 1440)));
    }

    /** The scene is not in a window, because the largest size does not fit on the display. */
    @ParameterizedTest
    @MethodSource("sizes")
    void everyScreenFitsIntoTheWindow(int width, int height, FxRobot robot) throws TimeoutException {
        for (Theme theme : Theme.values()) {
            String suffix = "-" + theme.lowerCaseName() + "-" + width + "x" + height + ".png";
            try (Shown small =
                    new Shown(new SampleOperator(new GeneratedCluster(12, 48)), theme, width, height, robot)) {
                small.write("overview" + suffix);
                small.open(ScreenName.PROGRAMS);
                until(() -> small.table("#process-table").getItems().size() > 20);
                robot.interact(
                        () -> small.table("#process-table").getSelectionModel().select(7));
                small.write("programs" + suffix);
                for (ScreenName screen : List.of(ScreenName.DECISIONS, ScreenName.POLICY, ScreenName.NODE)) {
                    small.open(screen);
                    small.write(screen.word() + suffix);
                }
                robot.interact(() -> ((NodeView) small.console.lookup(".node-view")).select("node7"));
                small.write("node-living" + suffix);
                small.open(ScreenName.EVENTS);
                until(() -> !small.table("#event-table").getItems().isEmpty());
                small.write("events" + suffix);
            }
            try (Shown large =
                    new Shown(new SampleOperator(new GeneratedCluster(1_000, 20_000)), theme, width, height, robot)) {
                large.write("tiles" + suffix);
            }
            try (Shown sites = new Shown(
                    new SampleOperator(SampleSites.snapshot(GeneratedCluster.START)), theme, width, height, robot)) {
                sites.write("sites" + suffix);
            }
        }
    }

    /** A console in a scene of a fixed size. */
    private static final class Shown implements AutoCloseable {
        private final FxRobot robot;
        private final ConsoleContent console;

        Shown(SampleOperator operator, Theme theme, int width, int height, FxRobot robot) {
            this.robot = robot;
            console = WaitForAsyncUtils.waitForAsyncFx(30_000, () -> {
                ConsoleContent content = new ConsoleContent(
                        operator, operator.clock(), Platform::runLater, WindowCommands.onlyTheme(() -> {}));
                content.showConnection("sample content");
                content.showTheme(theme);
                theme.apply(new Scene(content, width, height));
                return content;
            });
        }

        void open(ScreenName screen) {
            robot.interact(() -> console.showScreen(screen));
        }

        TableView<?> table(String id) {
            console.applyCss();
            return (TableView<?>) console.lookup(id);
        }

        void write(String file) {
            // Each pass can change a size that the next one needs.
            for (int pass = 0; pass < 3; pass++) {
                robot.interact(() -> {
                    console.applyCss();
                    console.layout();
                });
            }
            List<String> outside = WaitForAsyncUtils.waitForAsyncFx(30_000, () -> {
                Screenshot.write(console.getScene(), FOLDER.resolve(file));
                return console.lookupAll(".button").stream()
                        .filter(this::isCutOff)
                        .map(Node::toString)
                        .toList();
            });
            assertEquals(List.of(), outside, file);
        }

        private boolean isCutOff(Node button) {
            return Windows.isShown(button)
                    && button.localToScene(button.getLayoutBounds()).getMaxX()
                            > console.getScene().getWidth();
        }

        @Override
        public void close() {
            robot.interact(console::close);
        }
    }
}
