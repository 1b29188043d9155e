package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Waits;

/**
 * A managed program of n1 that answers each line with the next number. A lost or repeated call would cause a gap or a
 * repetition in these numbers.
 */
final class Counter implements AutoCloseable {
    static final String HOME = "n1";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Lab lab;
    private final Process process;
    private final BufferedReader lines;
    private final BufferedWriter input;
    private final int pid;
    private int nextNumber;

    /** Starts a counter that first executes {@code preparation}, which is Python code. */
    Counter(Lab lab, String preparation) throws IOException {
        this.lab = lab;
        String program = """
                import sys, os
                %s
                print(os.getpid(), flush=True)
                for number, line in enumerate(sys.stdin):
                    print(number, flush=True)
                sys.exit(7)
                """.formatted(preparation);
        process = lab.startCommand(
                HOME, "sh", "-c", "fulcrum run -- /usr/bin/python3 -c \"$0\"; echo status $?", program);
        lines = process.inputReader();
        input = process.outputWriter();
        String firstLine = lines.readLine();
        if (firstLine == null) {
            throw new AssertionError("the program did not start: "
                    + new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
        pid = Integer.parseInt(firstLine);
    }

    /** Starts a counter that uses this many bytes of memory. */
    static Counter withMemory(Lab lab, long bytes) throws IOException {
        return new Counter(lab, "memory = os.urandom(1 << 20) * " + (bytes >> 20));
    }

    int pid() {
        return pid;
    }

    /** Sends three lines, and checks that the program answers them with the next three numbers. */
    void assertCounts() throws IOException {
        for (int i = 0; i < 3; i++) {
            input.write("next\n");
            input.flush();
            assertEquals(String.valueOf(nextNumber++), lines.readLine());
        }
    }

    /** Ends the program by closing its input, and checks its exit status, 7. */
    void assertEndsNormally() throws IOException {
        assertCounts();
        input.close();
        assertEquals("status 7", lines.readLine());
    }

    /** Waits for the end of the program. Returns the line with its exit status that its parent shell prints. */
    String awaitExitStatus() throws IOException {
        return String.valueOf(lines.readLine());
    }

    /**
     * Waits until a node answers the check that precedes a move. After a fault, a node can be visible again before it
     * answers.
     */
    void awaitAnswersPreflight(String node) {
        LabNode home = LabNode.of(lab, HOME);
        Waits.until(node + " answers", TIMEOUT, () -> home.answersPreflight(pid, node));
    }

    /**
     * Moves the program to a node as soon as this node answers. Uses the node's socket, because {@code fulcrum migrate}
     * would start a JVM for each of the many moves.
     */
    void moveTo(String node) {
        awaitAnswersPreflight(node);
        JsonObject answer = LabNode.of(lab, HOME).migrate(pid, node);
        assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
    }

    /** Moves the program with {@code fulcrum migrate}, and returns the result of this command. */
    CommandResult migrate(String to) {
        return lab.fulcrum(HOME, "migrate", String.valueOf(pid), to);
    }

    /** Checks that a move fails with this reason, and that the program continues to run on its home node. */
    void assertMoveFails(String to, String reason) throws IOException {
        CommandResult result = migrate(to);
        assertEquals(1, result.status(), result.errors() + result.text());
        assertTrue(result.errors().contains(reason), "'" + result.errors() + "' should contain '" + reason + "'");
        assertAt(HOME);
        assertCounts();
    }

    void assertAt(String node) {
        assertEquals(node, node());
    }

    /** Returns the node where the program runs, as reported by its home node. */
    String node() {
        return processInfo().orElseThrow().get("node").getAsString();
    }

    /** Returns what the home node reports about the program, in the format of {@code fulcrum ps --json}. */
    Optional<JsonObject> processInfo() {
        return LabNode.of(lab, HOME).process(HOME, pid);
    }

    void signal(String name) {
        lab.exec(HOME, "kill", "-" + name, String.valueOf(pid)).requireSuccess();
    }

    /** Stops the program with SIGSTOP. Waits until the program is stopped, which takes longer on a busy machine. */
    void stop() {
        signal("STOP");
        awaitStopped();
    }

    void awaitStopped() {
        Waits.until("the program is stopped", TIMEOUT, this::isStopped);
    }

    private boolean isStopped() {
        return lab.exec(HOME, "ps", "-o", "state=", "-p", String.valueOf(pid))
                .text()
                .startsWith("T");
    }

    @Override
    public void close() throws IOException {
        lab.exec(HOME, "sh", "-c", "kill -CONT $0; kill -9 $0", String.valueOf(pid));
        try {
            assertTrue(
                    process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                    "the parent shell of the program did not end within 60 s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
