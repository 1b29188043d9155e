package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** A console that has joined a lab, and the methods with which a test uses its window. */
public final class ConsoleAtDesk implements AutoCloseable {
    public static final Path PICTURES = Path.of("target", "pictures");
    private static final int END_TIMEOUT_SECONDS = 30;

    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader answers;

    /** Starts a console, and does not wait until it has joined the lab. Its log is written to a file. */
    public ConsoleAtDesk(Lab lab, Path log) {
        this(lab, log, Optional.empty());
    }

    /** Starts a console that uses the certificate of a person instead of the cluster key. */
    ConsoleAtDesk(Lab lab, Path log, Optional<Path> certificate) {
        List<String> command = new ArrayList<>(List.of(
                // The kernel shares the CPUs between sessions. In the test's session, several consoles would starve.
                "setsid",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // The second compiler and the default collector would take a CPU from the nodes.
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-Dkryo.unsafe=false",
                "-Djava.awt.headless=true",
                "-cp",
                System.getProperty("java.class.path"),
                ConsoleRobot.class.getName()));
        command.addAll(lab.script("console-arguments").requireSuccess().lines().toList());
        certificate.ifPresent(file -> {
            int key = command.indexOf("--key");
            command.set(key, "--certificate");
            command.set(key + 1, file.toString());
        });
        command.addAll(List.of("--size", "1280x800", "--theme", "light"));
        process = lab.startOutsideNodes(log, command.toArray(String[]::new));
        commands = new PrintWriter(process.outputWriter(), true);
        answers = process.inputReader();
    }

    /** Waits until the window shows an element that matches the selector. */
    public void see(String selector) {
        send("see", selector);
    }

    /**
     * Waits until the window shows an element that matches the selector and contains this text. Returns the whole text
     * of the element.
     */
    public String read(String selector, String words) {
        return send("read", selector, words);
    }

    /** Waits for two elements and drags the first over the second, without releasing the mouse button. */
    public void drag(String selector, String target) {
        send("drag", selector, target);
    }

    /** Waits until the window shows no element that matches the selector. */
    public void awaitGone(String selector) {
        send("gone", selector);
    }

    /** Waits for an element and returns its ID. */
    public String id(String selector) {
        return send("id", selector);
    }

    /** Waits for an element and adds it to the selection with Ctrl and a click. */
    public void addToSelection(String selector) {
        send("add", selector);
    }

    /** Presses Ctrl and a key. */
    public void shortcut(String key) {
        send("shortcut", key);
    }

    /** Releases the mouse button and so drops the dragged element. */
    public void drop() {
        send("drop");
    }

    /** Waits for an element and clicks on it. */
    public void press(String selector) {
        send("press", selector);
    }

    /** Waits for an element and moves the pointer onto it. */
    public void point(String selector) {
        send("point", selector);
    }

    /**
     * Waits until each part is in the text of an element that matches the selector. Unlike {@link #read}, it can wait
     * for long work of the cluster, such as a reboot.
     */
    public void awaitTexts(Duration timeout, String selector, String... parts) {
        Waits.until(
                "the console shows " + List.of(parts),
                timeout,
                () -> List.of(parts).stream().allMatch(send("texts", selector)::contains),
                () -> send("texts", selector));
    }

    /** Waits for an element and opens its context menu. */
    public void menu(String selector) {
        send("menu", selector);
    }

    /** Waits for a text field and writes text into it. */
    public void write(String selector, String text) {
        send("write", selector, text);
    }

    /** Moves the keyboard focus to an element and presses a key. */
    public void type(String selector, String key) {
        send("type", selector, key);
    }

    /** Like {@link #type}, but does nothing if the window has no such element. */
    public void typeIfShown(String selector, String key) {
        send("type-if-shown", selector, key);
    }

    /** Saves a picture of the window as a PNG file. Fails if a text is cut off, and no tooltip shows it. */
    public void picture(Path file) {
        send("picture", file.toAbsolutePath().toString());
    }

    /** Saves pictures of the window in both themes, as {@code real-NAME.png} and {@code real-NAME-dark.png}. */
    public void pictures(String name) {
        for (String theme : List.of("", "-dark")) {
            picture(PICTURES.resolve("real-" + name + theme + ".png"));
            shortcut("T");
        }
    }

    /** Films the window during some steps. The film shows them in the given time, which the shot takes at least. */
    void shoot(String caption, int seconds, Runnable steps) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        send("shot", caption, Integer.toString(seconds));
        steps.run();
        LockSupport.parkNanos(end - System.nanoTime());
        send("cut");
    }

    /** Saves the shots as a GIF file. */
    void writeFilm(Path file) {
        send("film", file.toAbsolutePath().toString());
    }

    private String send(String... words) {
        commands.println(String.join("\t", words));
        try {
            String answer = String.valueOf(answers.readLine());
            assertTrue(answer.startsWith("ok"), answer);
            return answer.substring("ok ".length());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Closes the console normally, so that it leaves the cluster. */
    @Override
    public void close() {
        commands.close();
        try {
            if (!process.waitFor(END_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("the console did not end within " + END_TIMEOUT_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
