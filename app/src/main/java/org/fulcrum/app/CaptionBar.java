package org.fulcrum.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import javafx.scene.control.Label;

/**
 * Shows the caption of a demo. The demo replaces a file whose first line is the name of a screen, and whose second line
 * is the caption. The screen changes only with the file, so the visitor can look around meanwhile.
 */
final class CaptionBar extends Label {
    private final Path file;
    private final Consumer<ScreenName> showScreen;
    private List<String> shown = List.of();

    CaptionBar(Path file, Consumer<ScreenName> showScreen) {
        this.file = file;
        this.showScreen = showScreen;
        setId("demo-caption");
        setWrapText(true);
        setMaxWidth(Double.MAX_VALUE);
    }

    /** Reads the file again. */
    void update() {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() == 2 && !lines.equals(shown)) {
                shown = lines;
                setText(lines.getLast());
                showScreen.accept(ScreenName.parse(lines.getFirst()));
            }
        } catch (IOException missing) {
            setText("");
        }
    }
}
