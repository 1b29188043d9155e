package org.fulcrum.dicom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.testing.NativeCode;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the library in C between processes on one node, and on two nodes that are simulated with directories. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Sanitized
class DicomTest {
    private static final long MAX_IDLE_MICROS = 100_000;
    private static final int FLOOD_MESSAGES =
            TestRun.quickOrFull(5_000, 15_000); // from each process to each other process
    private static final int ANSWERED_MESSAGES = TestRun.quickOrFull(4_000, 10_000);
    private static final int LONG_MESSAGES = TestRun.quickOrFull(400, 1_000);

    private final Path directory;

    DicomTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private record Result(int status, String output) {}

    private static Result run(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    @BeforeAll
    void compile() throws IOException, InterruptedException {
        List<String> gcc = NativeCode.compileCommand(Path.of(program()));
        for (String part : List.of("", "_carry", "_lanes", "_messages", "_move", "_storm")) {
            gcc.add("src/test/c/dicoms" + part + ".c");
        }
        gcc.addAll(CProgram.library());
        assertEquals(new Result(0, ""), run(gcc.toArray(String[]::new)));
    }

    private String program() {
        return directory.resolve("dicoms").toString();
    }

    private static void assertSucceeded(Result result) {
        assertEquals(0, result.status(), result::output);
    }

    private Path newMailboxDirectory() throws IOException {
        return Files.createTempDirectory(directory, "boxes");
    }

    /**
     * The receiver polls all senders if there are at most 8. The pending bits of 100 senders need more than one word of
     * 64 bits.
     */
    @ParameterizedTest
    @CsvSource({"5, 20000", "12, 5000", "100, 1000"})
    void messagesOfManySendersArriveCompleteAndInOrder(int senders, int messages) throws Exception {
        Path mailboxes = newMailboxDirectory();
        assertEquals(
                new Result(0, "taken " + senders * messages + " wrong 0 failed 0 broken 0\n"),
                run(program(), "flood", mailboxes.toString(), String.valueOf(senders), String.valueOf(messages)));
        try (Stream<Path> left = Files.list(mailboxes)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void twoProcessesExchangeMessagesOfAnyLength() throws Exception {
        for (String bytes : List.of("0", "1", "15", "16", "4096", "32752")) {
            Result result = run(program(), "pingpong", newMailboxDirectory().toString(), "2000", bytes);
            assertSucceeded(result);
        }
    }

    /** Measures processor time instead of elapsed time, so that a busy machine does not change the result. */
    @Test
    void receiverSleepsWhileNothingArrives() throws Exception {
        Result result = run(program(), "idle", newMailboxDirectory().toString());
        assertSucceeded(result);
        assertTrue(Long.parseLong(result.output().strip()) < MAX_IDLE_MICROS, result::output);
    }

    @Test
    void changesOfLaneKeepAllMessages() throws Exception {
        assertSucceeded(run(program(), "lanes", newMailboxDirectory().toString()));
    }

    /**
     * Moves all processes at random while they send messages. The output contains the seed. The seed determines the
     * order of the moves, but not their exact times.
     */
    private void storm(int messages, int window, RepetitionInfo repetition) throws Exception {
        String seed = Long.toString(TestRun.seed() + repetition.getCurrentRepetition());
        String directory = newMailboxDirectory().toString();
        assertSucceeded(run(program(), "storm", directory, Integer.toString(messages), Integer.toString(window), seed));
    }

    @RepeatedTest(2)
    void noMessageIsLostWhileAllProcessesAreMoved(RepetitionInfo repetition) throws Exception {
        storm(FLOOD_MESSAGES, FLOOD_MESSAGES, repetition);
    }

    /** Each process sleeps until the others answer. If it is not notified of a message, it sleeps forever. */
    @SecondTier
    @RepeatedTest(2)
    void sleepingReceiversAreWokenWhileAllProcessesAreMoved(RepetitionInfo repetition) throws Exception {
        storm(ANSWERED_MESSAGES, 1, repetition);
    }

    /** The messages are longer than a ring, so a move can happen between any two of their parts. */
    @SecondTier
    @RepeatedTest(2)
    void longMessagesArriveWhileAllProcessesAreMoved(RepetitionInfo repetition) throws Exception {
        storm(LONG_MESSAGES, 0, repetition);
    }
}
