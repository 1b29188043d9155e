package org.fulcrum.app;

import java.util.List;
import javafx.application.Platform;
import javafx.stage.PopupWindow;
import javafx.stage.Window;

/**
 * Ends the console. The console must always end through this class.
 *
 * <p>JavaFX on GTK crashes the JVM if JavaFX ends while a popup is open. The crash is in {@code GtkWindow._close}, for
 * a window whose owner is already closed. So this class first hides all windows, in the reverse order of their opening.
 */
public final class Shutdown {
    private Shutdown() {}

    /** Ends a running console. Can be called from any thread. On the JavaFX thread, the console ends immediately. */
    public static void exit() {
        if (Platform.isFxApplicationThread()) {
            hideAll();
            Platform.exit();
        } else {
            Platform.runLater(Shutdown::exit);
        }
    }

    /** Ends a program that has not opened a window yet, with the given exit status. */
    static void exitBeforeToolkit(int status) {
        System.exit(status);
    }

    /** Hides all menus and tooltips. Must be called before a window is closed. */
    static void hidePopups() {
        List.copyOf(Window.getWindows()).reversed().stream()
                .filter(PopupWindow.class::isInstance)
                .forEach(Window::hide);
    }

    private static void hideAll() {
        List<Window> open = List.copyOf(Window.getWindows());
        open.reversed().forEach(Window::hide);
    }
}
