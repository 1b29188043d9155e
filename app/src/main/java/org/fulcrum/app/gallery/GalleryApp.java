package org.fulcrum.app.gallery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javafx.animation.PauseTransition;
import javafx.application.Application;
import javafx.application.Platform;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.control.Tab;
import javafx.scene.control.TabPane;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.HBox;
import javafx.stage.Stage;
import javafx.util.Duration;
import org.fulcrum.app.ConsoleContent;
import org.fulcrum.app.ScreenName;
import org.fulcrum.app.Shutdown;
import org.fulcrum.app.WindowCommands;
import org.fulcrum.app.WindowSize;
import org.fulcrum.views.kit.Screenshot;
import org.fulcrum.views.kit.Theme;
import org.jspecify.annotations.Nullable;

/**
 * Window of the gallery. Options: {@code --theme=light|dark},
 * {@code --page=overview|programs|decisions|policy|node|events|large|sites|drain|controls}, {@code --size=WxH},
 * {@code --screenshot=FILE} (writes an image of the page and exits).
 */
public final class GalleryApp extends Application {
    private static final Duration SCREENSHOT_DELAY = Duration.millis(900);

    private final List<ConsoleContent> consoles = new ArrayList<>();
    private @Nullable Scene scene;
    private Theme theme = Theme.LIGHT;

    @Override
    public void start(Stage stage) {
        theme = Theme.parse(option("theme", "light"));
        Label banner = new Label("Gallery: every node, process and number here is a sample; nothing is moved.");
        HBox top = new HBox(banner);
        top.getStyleClass().add("sample-banner");
        WindowSize size = WindowSize.parse(option("size", "1280x860"));
        Scene shown = new Scene(new BorderPane(pages(), top, null, null, null), size.width(), size.height());
        scene = shown;
        applyTheme(theme, shown);

        stage.setTitle("Fulcrum gallery");
        stage.setScene(shown);
        stage.setOnCloseRequest(event -> {
            event.consume();
            Shutdown.exit();
        });
        stage.show();
        scheduleScreenshot(shown);
    }

    private TabPane pages() {
        String wanted = option("page", "overview");
        ScreenName screen = ScreenName.parse(wanted);
        Tab console = new Tab("Console", console(new SampleOperator(new GeneratedCluster(12, 48)), screen));
        Tab large =
                new Tab("1,000 nodes", console(new SampleOperator(new GeneratedCluster(1_000, 20_000, true)), screen));
        Tab several =
                new Tab("Sites", console(new SampleOperator(SampleSites.snapshot(GeneratedCluster.START)), screen));
        Tab drain = new Tab("Drain", new DrainPage());
        Tab controls = new Tab("Controls", new ControlsPage());
        TabPane pages = new TabPane(console, large, several, drain, controls);
        pages.setTabClosingPolicy(TabPane.TabClosingPolicy.UNAVAILABLE);

        pages.getSelectionModel()
                .select(
                        switch (wanted) {
                            case "large" -> large;
                            case "sites" -> several;
                            case "drain" -> drain;
                            case "controls" -> controls;
                            default -> console;
                        });
        return pages;
    }

    private ConsoleContent console(SampleOperator operator, ScreenName screen) {
        ConsoleContent console = new ConsoleContent(
                operator, operator.clock(), Platform::runLater, WindowCommands.onlyTheme(this::toggleTheme));
        console.showConnection("sample content");
        console.showScreen(screen);
        consoles.add(console);
        return console;
    }

    private void scheduleScreenshot(Scene shown) {
        String file = option("screenshot", "");
        if (!file.isEmpty()) {
            PauseTransition settled = new PauseTransition(SCREENSHOT_DELAY);
            settled.setOnFinished(event -> write(shown, Path.of(file)));
            settled.play();
        }
    }

    private static void write(Scene shown, Path file) {
        try {
            Screenshot.write(shown, file);
            System.out.println(file.toAbsolutePath());
        } catch (IOException failure) {
            System.err.println("cannot write " + file + ": " + failure.getMessage());
        }
        Shutdown.exit();
    }

    private void toggleTheme() {
        if (scene != null) {
            applyTheme(theme.opposite(), scene);
        }
    }

    private void applyTheme(Theme next, Scene on) {
        theme = next;
        next.apply(on);
        consoles.forEach(console -> console.showTheme(next));
    }

    private String option(String name, String defaultValue) {
        String given = getParameters().getNamed().get(name);
        return given == null ? defaultValue : given;
    }

    @Override
    public void stop() {
        consoles.forEach(ConsoleContent::close);
    }
}
