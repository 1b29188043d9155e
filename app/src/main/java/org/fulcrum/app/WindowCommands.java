package org.fulcrum.app;

import java.util.function.IntConsumer;

/**
 * Commands of a window that concern the whole console.
 *
 * @param toggleTheme switches between the light and the dark theme
 * @param changeTextSize makes all text larger by some steps, or smaller for a negative number; 0 restores the size of
 *     the system
 * @param openWindow opens another window for the same cluster
 */
public record WindowCommands(Runnable toggleTheme, IntConsumer changeTextSize, Runnable openWindow) {

    /** Returns commands for a single window with a fixed text size, such as the gallery. */
    public static WindowCommands onlyTheme(Runnable toggleTheme) {
        return new WindowCommands(toggleTheme, steps -> {}, () -> {});
    }
}
