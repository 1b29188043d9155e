package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Lab;

/** A managed program whose output reveals every wrong bit in its memory. Its output is read while the program runs. */
final class Chain {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * Computes each line from the previous line. So a single wrong bit in memory changes all later lines. Each line is
     * computed 100 times, so that the program is busy and the test can still check its output quickly.
     */
    private static final String PROGRAM = """
            import hashlib, os, time
            def following(link):
                for turn in range(200):
                    link = hashlib.sha256(link).digest()
                return link
            link, number = b"begin", 0
            while not os.path.exists("/tmp/enough"):
                [link] = {following(link) for _ in range(100)}
                number += 1
                print(number, link.hex(), flush=True)
                time.sleep(0.02)
            print("end", number, flush=True)
            """;

    private final Lab lab;
    private final String home;
    private final Process program;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;

    /** Starts the program and waits for its first line. */
    Chain(Lab lab, String home) throws InterruptedException {
        this.lab = lab;
        this.home = home;
        program = lab.startCommand(home, "fulcrum-run", "--", "/usr/bin/python3", "-c", PROGRAM);
        reader = Thread.ofPlatform().daemon().start(() -> read(program.inputReader()));
        awaitMore(1);
    }

    private void read(BufferedReader from) {
        try {
            for (String line = from.readLine(); line != null; line = from.readLine()) {
                add(line);
            }
        } catch (IOException closed) {
            add("cannot be read: " + closed.getMessage());
        }
    }

    private synchronized void add(String line) {
        lines.add(line);
        notifyAll();
    }

    /** Waits until the program has printed {@code count} more lines than at the time of the call. */
    synchronized void awaitMore(int count) throws InterruptedException {
        int expectedSize = lines.size() + count;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (lines.size() < expectedSize) {
            long remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            assertTrue(remainingMillis > 0, () -> "the program printed no more lines after " + lines);
            wait(remainingMillis);
        }
    }

    /** Ends the program, and checks its exit status and its complete output. */
    void assertOutputCorrect() throws InterruptedException, NoSuchAlgorithmException {
        lab.exec(home, "touch", "/tmp/enough").requireSuccess();
        assertTrue(program.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the program did not end within 60 s");
        assertEquals(0, program.exitValue());
        reader.join(TIMEOUT);
        synchronized (this) {
            assertEquals(expectedLines(lines.size() - 1), lines);
        }
    }

    /** Computes the output of a program that is never moved. */
    private static List<String> expectedLines(int length) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        byte[] link = "begin".getBytes(StandardCharsets.UTF_8);
        List<String> lines = new ArrayList<>();
        for (int number = 1; number <= length; number++) {
            for (int turn = 0; turn < 200; turn++) {
                link = digest.digest(link);
            }
            lines.add(number + " " + HexFormat.of().formatHex(link));
        }
        lines.add("end " + length);
        return lines;
    }
}
