package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An interactive shell in a pseudoterminal on a node of a lab. */
public final class Terminal implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;
    private static final char CLOSED = '\0';

    private final Process process;
    private final OutputStream keys;
    private final BlockingQueue<Character> screen = new LinkedBlockingQueue<>();

    public Terminal(Lab lab, String node) throws IOException {
        // Tests that run in the background ignore SIGINT. Programs that they start would inherit this and ignore
        // Ctrl-C.
        process = lab.startCommand(
                node,
                "env",
                "--default-signal",
                "PS1=$ ",
                "TERM=dumb",
                "script",
                "-qc",
                "bash --norc --noprofile -i",
                "/dev/null");
        keys = process.getOutputStream();
        Thread.ofPlatform().daemon().name("screen").start(this::readScreen);
        // Without this setting, Ctrl-C discards output that has not reached the screen yet. This can include output
        // that the signal has caused.
        type("stty noflsh\n");
    }

    private void readScreen() {
        try (Reader reader = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
            for (int c = reader.read(); c >= 0; c = reader.read()) {
                screen.add((char) c);
            }
        } catch (IOException closed) {
            // next() reports the end of the output
        }
        screen.add(CLOSED);
    }

    public void type(String text) throws IOException {
        keys.write(text.getBytes(StandardCharsets.UTF_8));
        keys.flush();
    }

    /** Waits until a text appears on the screen. Returns the rest of its line. */
    public String awaitText(String text) {
        StringBuilder seen = new StringBuilder();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (seen.indexOf(text) < 0) {
            seen.append(next(text, seen, deadline));
        }
        StringBuilder rest = new StringBuilder();
        for (char c = next(text, seen, deadline); c != '\n'; c = next(text, seen, deadline)) {
            rest.append(c);
        }
        return rest.toString().strip();
    }

    private char next(String text, StringBuilder seen, long deadline) {
        try {
            Character c = screen.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            while (c != null && c == '\r') {
                c = screen.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            if (c == null || c == CLOSED) {
                String reason = c == null ? "not within " + TIMEOUT_SECONDS + " s" : "the terminal is closed";
                throw new AssertionError("'" + text.strip() + "': " + reason + ", after: " + seen);
            }
            return c;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted, after: " + seen, e);
        }
    }

    @Override
    public void close() throws IOException {
        keys.close();
        process.destroy();
    }
}
