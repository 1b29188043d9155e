package org.fulcrum.runtime.cli.text;

import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;

/**
 * The user's terminal during a full-screen display. Uses the alternate screen of the terminal, and reads single keys
 * without Enter. The old settings are restored on close, and also when a signal ends the JVM. Java cannot change these
 * settings, so this class calls stty(1).
 */
public final class Terminal implements Closeable {
    private static final File DEVICE = new File("/dev/tty");
    private static final int DEFAULT_ROWS = 24;
    private static final int DEFAULT_COLUMNS = 80;
    private static final int POLL_MILLIS = 50;

    private final InputStream keys;
    private final PrintStream screen = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    private final String settings;
    private final Thread restoreHook = new Thread(this::restore);
    private boolean closed;

    private Terminal(InputStream keys, String settings) {
        this.keys = keys;
        this.settings = settings;
    }

    public static Terminal open() throws IOException {
        String settings = stty("-g");
        if (settings.isEmpty()) {
            throw new CommandException(ExitStatus.NO_NODE, "no terminal; use --once or -b");
        }
        Terminal terminal = new Terminal(new FileInputStream(DEVICE), settings);
        Runtime.getRuntime().addShutdownHook(terminal.restoreHook);
        stty("-icanon", "-echo", "min", "0", "time", "0");
        terminal.screen.print("\033[?1049h\033[?25l");
        return terminal;
    }

    /** Returns whether standard error is a terminal. */
    public static boolean isErrorTerminal() {
        try {
            String file = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return file.startsWith("/dev/pts/") || file.startsWith("/dev/tty") || file.equals("/dev/console");
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Draws the lines from the top of the screen. Lines and text that do not fit on the screen are cut. */
    public void draw(IntFunction<List<String>> linesForWidth) {
        String[] size = stty("size").split(" ", -1);
        boolean known = size.length == 2 && size[0].matches("[1-9][0-9]*") && size[1].matches("[1-9][0-9]*");
        int rows = known ? Integer.parseInt(size[0]) : DEFAULT_ROWS;
        int columns = known ? Integer.parseInt(size[1]) : DEFAULT_COLUMNS;
        StringBuilder picture = new StringBuilder("\033[H");
        fit(linesForWidth.apply(columns), rows - 1, columns)
                .forEach(line -> picture.append(line).append("\033[K\r\n"));
        screen.print(picture.append("\033[J"));
        screen.flush();
    }

    public static List<String> fit(List<String> lines, int rows, int columns) {
        return lines.stream()
                .limit(rows)
                .map(line -> PlainText.shortened(line, columns))
                .toList();
    }

    /** Waits up to {@code millis} for this key. Returns true if the key was pressed or the thread was interrupted. */
    public boolean awaitKey(char key, int millis) throws IOException {
        long end = System.nanoTime() + millis * 1_000_000L;
        while (System.nanoTime() < end) {
            if (keys.available() > 0 && keys.read() == key) {
                return true;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                return true;
            }
        }
        return false;
    }

    private synchronized void restore() {
        if (!closed) {
            closed = true;
            screen.print("\033[?25h\033[?1049l");
            screen.flush();
            stty(settings);
        }
    }

    @Override
    public void close() throws IOException {
        restore();
        keys.close();
    }

    private static String stty(String... arguments) {
        try {
            List<String> command =
                    Stream.concat(Stream.of("stty"), Arrays.stream(arguments)).toList();
            Process process = new ProcessBuilder(command)
                    .redirectInput(DEVICE)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return process.waitFor(2, TimeUnit.SECONDS) && process.exitValue() == 0 ? output : "";
        } catch (IOException | InterruptedException none) {
            return "";
        }
    }
}
