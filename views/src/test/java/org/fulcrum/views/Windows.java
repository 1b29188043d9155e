package org.fulcrum.views;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.css.PseudoClass;
import javafx.event.Event;
import javafx.scene.Node;
import javafx.scene.Scene;
import javafx.scene.control.Labeled;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import javafx.stage.Stage;
import org.fulcrum.views.kit.FullTexts;
import org.fulcrum.views.kit.Screenshot;
import org.testfx.api.FxRobot;
import org.testfx.util.WaitForAsyncUtils;

/** Helpers of the window tests. */
public final class Windows {
    private static final int DEADLINE_SECONDS = 30;

    private Windows() {}

    /** Shows a scene in front of all other windows. */
    public static void open(Stage stage, Scene scene) {
        stage.setScene(scene);
        stage.setX(20);
        stage.setY(20);
        stage.show();
        stage.toFront();
    }

    /** Runs an action on the JavaFX thread, and waits until its events have been handled. */
    public static void runAndWait(Runnable action) {
        Platform.runLater(action);
        WaitForAsyncUtils.waitForFxEvents();
    }

    /** Waits until a condition is true. The condition is checked on the JavaFX thread. */
    public static void until(Callable<Boolean> condition) throws TimeoutException {
        WaitForAsyncUtils.waitFor(
                DEADLINE_SECONDS,
                TimeUnit.SECONDS,
                () -> WaitForAsyncUtils.asyncFx(condition).get());
    }

    /** Returns the text of a control; empty if the control does not exist yet. */
    public static String text(FxRobot robot, String query) {
        return robot.lookup(query)
                .tryQueryAs(Labeled.class)
                .map(Labeled::getText)
                .orElse("");
    }

    /** Returns whether a control and all its parents are visible. */
    public static boolean isShown(Node node) {
        return node.getParent() == null ? node.isVisible() : node.isVisible() && isShown(node.getParent());
    }

    /** Returns whether a menu item has the focus. An open menu accepts keys only when its window has the focus. */
    public static boolean isFocused(FxRobot robot, String item) {
        return robot.lookup(item).tryQuery().filter(Node::isFocused).isPresent();
    }

    /** Returns whether a control has a pseudo-class, for example {@code disabled}. */
    public static boolean hasPseudoClass(FxRobot robot, String query, String pseudoClass) {
        return robot.lookup(query).query().getPseudoClassStates().contains(PseudoClass.getPseudoClass(pseudoClass));
    }

    /** Writes an image of a scene to the folder {@code target/pictures}. */
    public static void saveScreenshot(FxRobot robot, Scene scene, String name) throws IOException {
        Path file = Path.of("target", "pictures", name + ".png");
        robot.interact(() -> {
            try {
                Screenshot.write(scene, file);
            } catch (IOException failure) {
                throw new AssertionError(failure);
            }
        });
        assertTrue(Files.size(file) > 10_000);
    }

    /** Returns the shown texts that are cut off, and that no tooltip shows whole when the pointer rests on them. */
    public static List<String> unreadableTexts(Node root) {
        List<String> texts = new ArrayList<>();
        for (Labeled control : FullTexts.cutOffBelow(root).toList()) {
            Event.fireEvent(
                    control,
                    new MouseEvent(
                            MouseEvent.MOUSE_MOVED,
                            0,
                            0,
                            0,
                            0,
                            MouseButton.NONE,
                            0,
                            false,
                            false,
                            false,
                            false,
                            false,
                            false,
                            false,
                            false,
                            false,
                            true,
                            null));
            if (control.getTooltip() == null || !control.getTooltip().getText().contains(control.getText())) {
                texts.add(control.getText());
            }
        }
        return texts;
    }
}
