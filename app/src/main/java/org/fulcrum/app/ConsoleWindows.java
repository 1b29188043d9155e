package org.fulcrum.app;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javafx.application.Platform;
import javafx.beans.property.BooleanProperty;
import javafx.beans.property.SimpleBooleanProperty;
import javafx.scene.Scene;
import javafx.scene.layout.Region;
import javafx.scene.text.Font;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.Theme;
import org.jspecify.annotations.Nullable;

/** The windows of the console. They share the connection, the theme and the text size. */
public final class ConsoleWindows implements AutoCloseable {
    /** Font size for which the stylesheets are written, in pixels. */
    private static final double BASE_FONT_SIZE = 13;

    private static final double STEP = 1.1;
    private static final int MIN_STEPS = -3;
    private static final int MAX_STEPS = 8;

    private record OpenWindow(Stage stage, ScaledPane root) {}

    private final ConsolePreferences preferences;
    private final WindowSize size;
    private final Runnable onLastClosed;
    private final List<OpenWindow> windows = new ArrayList<>();
    private final Map<OpenWindow, ConsoleContent> contents = new HashMap<>();
    private final BooleanProperty hasDragged = new SimpleBooleanProperty();
    private Theme theme;
    private @Nullable Supplier<ConsoleContent> newContent;

    /**
     * Shows the first window, which is empty.
     *
     * @param onLastClosed called instead of closing the last window
     */
    public ConsoleWindows(
            Stage first, ConsolePreferences preferences, Theme theme, WindowSize size, Runnable onLastClosed) {
        this.preferences = preferences;
        this.theme = theme;
        this.size = size;
        this.onLastClosed = onLastClosed;
        hasDragged.set(preferences.hasDragged());
        hasDragged.subscribe((before, now) -> preferences.hasDragged(now));
        open(first);
    }

    private OpenWindow open(Stage stage) {
        OpenWindow window = new OpenWindow(stage, new ScaledPane());
        windows.add(window);
        stage.setTitle("Fulcrum");
        stage.setScene(new Scene(window.root(), size.width(), size.height()));
        stage.setWidth(size.width());
        stage.setHeight(size.height());
        stage.setOnCloseRequest(event -> {
            event.consume();
            closeWindow(window);
        });
        applyLook();
        stage.show();
        return window;
    }

    private void closeWindow(OpenWindow window) {
        preferences.size(
                new WindowSize(window.stage().getWidth(), window.stage().getHeight()));
        if (windows.size() == 1) {
            onLastClosed.run();
            return;
        }
        windows.remove(window);
        Optional.ofNullable(contents.remove(window)).ifPresent(ConsoleContent::close);
        // The screens stop their timers when they leave the scene.
        window.root().getChildren().clear();
        Shutdown.hidePopups();
        window.stage().hide();
    }

    /** Shows a form in the first window. */
    void showForm(Region form) {
        windows.getFirst().root().setContent(form);
    }

    /** Shows a cluster in the first window, and in all windows that are opened later. */
    public void showCluster(Operator operator, Clock clock, String connection) {
        newContent = () -> {
            ConsoleContent content = new ConsoleContent(
                    operator,
                    clock,
                    Platform::runLater,
                    new WindowCommands(this::toggleTheme, this::changeTextSize, this::openWindow, hasDragged));
            content.showConnection(connection);
            return content;
        };
        fill(windows.getFirst(), newContent.get());
    }

    private void fill(OpenWindow window, ConsoleContent content) {
        contents.put(window, content);
        content.showTheme(theme);
        window.root().setContent(content);
    }

    /** Lets the first window show the captions of a demo. */
    void followCaptions(Path file) {
        Objects.requireNonNull(contents.get(windows.getFirst())).followCaptions(file);
    }

    /** Returns the scene of the first window. */
    public Scene scene() {
        return windows.getFirst().stage().getScene();
    }

    private void openWindow() {
        if (newContent != null) {
            ConsoleContent content = newContent.get();
            fill(open(new Stage()), content);
        }
    }

    private void toggleTheme() {
        theme = theme.opposite();
        preferences.theme(theme);
        applyLook();
    }

    private void changeTextSize(int steps) {
        preferences.textSteps(
                steps == 0 ? 0 : Math.clamp((long) preferences.textSteps() + steps, MIN_STEPS, MAX_STEPS));
        applyLook();
    }

    /** JavaFX itself follows the resolution that the desktop sets for text. */
    private void applyLook() {
        double factor = Font.getDefault().getSize()
                / BASE_FONT_SIZE
                * Math.pow(STEP, Math.clamp(preferences.textSteps(), MIN_STEPS, MAX_STEPS));
        // Menus and tooltips are windows of their own, which the scale does not reach.
        String popups = String.format(
                Locale.ROOT, ".tooltip, .context-menu { -fx-font-size: %.1fpx; }", factor * BASE_FONT_SIZE);
        for (OpenWindow window : windows) {
            Scene scene = window.stage().getScene();
            theme.apply(scene);
            scene.getStylesheets()
                    .add("data:text/css;base64,"
                            + Base64.getEncoder().encodeToString(popups.getBytes(StandardCharsets.UTF_8)));
            window.root().setFactor(factor);
        }
        contents.values().forEach(content -> content.showTheme(theme));
    }

    /** Ends the subscriptions of all windows. */
    @Override
    public void close() {
        contents.values().forEach(ConsoleContent::close);
    }
}
