package org.fulcrum.app;

import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;
import javafx.application.Application;
import picocli.CommandLine;

/**
 * Starts the console. This class must not extend {@link Application}: the Java launcher would then require JavaFX on
 * the module path, but JavaFX is on the class path.
 */
public final class Main {
    /**
     * JavaFX's logger. Java's log manager has only a weak reference to a logger. Without this field, the logger and its
     * level could be garbage-collected.
     */
    private static final Logger TOOLKIT_LOG = Logger.getLogger("javafx");

    private Main() {}

    /** Parses the command line and opens the window. If an option is invalid, prints the usage and exits. */
    public static void main(String[] args) {
        // In some locales, numbers are formatted with other digits than 0 to 9. JGroups parses numbers that it has
        // formatted itself, and fails in these locales.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        CommandLine line = new ConsoleOptions().parser();
        try {
            line.parseArgs(args);
        } catch (CommandLine.ParameterException wrong) {
            line.getErr().println(wrong.getMessage());
            line.usage(line.getErr());
            Shutdown.exitBeforeToolkit(CommandLine.ExitCode.USAGE);
        }
        if (!CommandLine.printHelpIfRequested(line.getParseResult())) {
            quietToolkit();
            Application.launch(ConsoleApp.class, args);
        }
    }

    /**
     * Suppresses the warning that JavaFX was loaded from the class path. For the console, the class path is intended.
     */
    public static void quietToolkit() {
        TOOLKIT_LOG.setLevel(Level.SEVERE);
    }
}
