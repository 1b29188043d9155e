package org.fulcrum.app.gallery;

import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.event.Event;
import javafx.geometry.Bounds;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.ButtonBase;
import javafx.scene.control.TableView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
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

/** Writes pictures of every screen to target/pictures/screens. {@code --all} adds the dark theme and larger sizes. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class PicturesWindowTest {
    private static final Path FOLDER = Path.of("target", "pictures", "screens");

    static List<Arguments> sizes() {
        Arguments smallest = Arguments.of(1024, 640);
        return TestRun.quickOrFull(
                List.of(smallest), List.of(smallest, Arguments.of(1280, 800), Arguments.of(2560, 1440)));
    }

    /** The scene is not in a window, because the largest size does not fit on the display. */
    @ParameterizedTest
    @MethodSource("sizes")
    void everyScreenFitsIntoTheWindow(int width, int height, FxRobot robot) throws TimeoutException {
        for (Theme theme : TestRun.quickOrFull(List.of(Theme.LIGHT), List.of(Theme.values()))) {
            String suffix = "-" + theme.lowerCaseName() + "-" + width + "x" + height + ".png";
            try (Shown small =
                    new Shown(new SampleOperator(new GeneratedCluster(12, 48)), theme, width, height, robot)) {
                small.write("overview" + suffix);
                small.writeAfterKey(".job-chip", KeyCode.ENTER, "job-open" + suffix);
                small.writeAfterKey(".job-chip", KeyCode.I, "job-page" + suffix);
                small.fire("#job-close");
                small.fire("#help-button");
                small.write("help" + suffix);
                small.fire("#help-close");
                small.fire("#nodes-as-table");
                small.write("node-table" + suffix);
                small.open(ScreenName.PROGRAMS);
                until(() -> small.table("#process-table").getItems().size() > 10);
                robot.interact(
                        () -> small.table("#process-table").getSelectionModel().select(7));
                small.write("programs" + suffix);
                for (ScreenName screen :
                        List.of(ScreenName.DECISIONS, ScreenName.READINESS, ScreenName.POLICY, ScreenName.NODE)) {
                    small.open(screen);
                    small.write(screen.word() + suffix);
                }
                robot.interact(() -> ((NodeView) small.console.lookup(".node-view")).select("node7"));
                small.write("node-living" + suffix);
                robot.interact(() -> ((NodeView) small.console.lookup(".node-view")).select("node1"));
                small.fire("#node-screen-maintain");
                small.write("maintenance" + suffix);
                small.fire("#aim-drain");
                small.write("maintenance-drain" + suffix);
                small.fire("#aim-reboot");
                small.write("maintenance-reboot" + suffix);
                small.fire("#reboot-close");
                small.open(ScreenName.POLICY);
                small.fire("#automation-full");
                small.write("policy-question" + suffix);
                small.open(ScreenName.EVENTS);
                until(() -> !small.table("#event-table").getItems().isEmpty());
                small.write("events" + suffix);
            }
            try (Shown slurm =
                    new Shown(new SampleOperator(new GeneratedCluster(12, 48, true)), theme, width, height, robot)) {
                slurm.write("slurm" + suffix);
                slurm.fire("#nodes-as-table");
                slurm.write("slurm-table" + suffix);
                slurm.open(ScreenName.NODE);
                robot.interact(() -> ((NodeView) slurm.console.lookup(".node-view")).select("node1"));
                slurm.write("slurm-node" + suffix);
                slurm.fire("#node-screen-maintain");
                slurm.fire("#aim-reboot");
                slurm.write("slurm-reboot" + suffix);
            }
            try (Shown large = new Shown(
                    new SampleOperator(new GeneratedCluster(1_000, 20_000, true)), theme, width, height, robot)) {
                large.write("tiles" + suffix);
                large.open(ScreenName.NODE);
                robot.interact(() -> ((NodeView) large.console.lookup(".node-view")).select("node1"));
                large.fire("#node-screen-maintain");
                large.write("maintenance-large" + suffix);
            }
            try (Shown sites = new Shown(
                    new SampleOperator(SampleSites.snapshot(GeneratedCluster.START)), theme, width, height, robot)) {
                sites.write("sites" + suffix);
                sites.open(ScreenName.SITES);
                sites.write("priorities" + suffix);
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

        void fire(String id) {
            robot.interact(() -> {
                console.applyCss();
                ((ButtonBase) console.lookup(id)).fire();
            });
        }

        void writeAfterKey(String selector, KeyCode key, String file) {
            robot.interact(() -> {
                Node chip = console.lookup(selector);
                Event.fireEvent(chip, new KeyEvent(KeyEvent.KEY_PRESSED, "", "", key, false, false, false, false));
            });
            write(file);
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
                    // Without a window, JavaFX would draw the cached picture of a scroll pane.
                    console.lookupAll(".viewport").forEach(viewport -> viewport.setCache(false));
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
            assertEquals(
                    List.of(), WaitForAsyncUtils.waitForAsyncFx(30_000, () -> Windows.unreadableTexts(console)), file);
        }

        private boolean isCutOff(Node button) {
            Bounds at = button.localToScene(button.getLayoutBounds());
            boolean endsPane = String.valueOf(button.getId()).matches(".*-(close|confirm|apply)");
            return Windows.isShown(button)
                    && (at.getMaxX() > console.getScene().getWidth()
                            || endsPane && at.getMaxY() > console.getScene().getHeight());
        }

        @Override
        public void close() {
            robot.interact(console::close);
        }
    }
}
