package org.fulcrum.app;

import java.util.function.IntConsumer;
import javafx.beans.property.BooleanProperty;
import javafx.beans.property.SimpleBooleanProperty;

/**
 * Commands of a window that concern the whole console.
 *
 * @param toggleTheme switches between the light and the dark theme
 * @param changeTextSize makes all text larger by some steps, or smaller for a negative number; 0 restores the size of
 *     the system
 * @param openWindow opens another window for the same cluster
 * @param hasDragged whether the user has ever dragged something onto a node
 */
public record WindowCommands(
        Runnable toggleTheme, IntConsumer changeTextSize, Runnable openWindow, BooleanProperty hasDragged) {

    /** Returns commands for a single window with a fixed text size, such as the gallery. */
    public static WindowCommands onlyTheme(Runnable toggleTheme) {
        return new WindowCommands(toggleTheme, steps -> {}, () -> {}, new SimpleBooleanProperty());
    }
}
