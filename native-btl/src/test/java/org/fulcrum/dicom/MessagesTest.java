package org.fulcrum.dicom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.dicom.CProgram.Result;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the functions for whole messages (paper §3.2: out of order "according to specified conditions", "blocking or
 * non-blocking", "asynchronous notification of message-arrival").
 */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Sanitized
class MessagesTest {
    private static final long MAX_WAITING_MICROS = 100_000;
    private static final int MESSAGES = 1000; // from each sender

    private final Path directory;
    private CProgram program;

    MessagesTest(@TempDir Path directory) {
        this.directory = directory;
        program = new CProgram(directory);
    }

    @BeforeAll
    void compile() throws IOException, InterruptedException {
        program = CProgram.compile("messages", directory);
    }

    private Path newMailboxDirectory() throws IOException {
        return Files.createTempDirectory(directory, "boxes");
    }

    /** The longest message needs 2 GiB of memory. */
    @ParameterizedTest
    @ValueSource(longs = {0, 131_056, 131_057, 10_000_000, 1L << 30})
    void twoProcessesSendEachOtherMessagesAtTheSameTime(long bytes) throws Exception {
        assertEquals(new Result(0, ""), program.run("exchange", newMailboxDirectory(), bytes));
    }

    @RepeatedTest(2)
    void firstMessageThatMeetsTheConditionIsReceived(RepetitionInfo repetition) throws Exception {
        long seed = TestRun.seed() + repetition.getCurrentRepetition();
        Result result = program.run("choose", newMailboxDirectory(), MESSAGES, seed);
        assertEquals(0, result.status(), result::output);
    }

    /** Measures processor time instead of elapsed time, so that a busy machine does not change the result. */
    @Test
    void senderSleepsWhileThereIsNoRoom() throws Exception {
        Result result = program.run("no-room", newMailboxDirectory());
        assertEquals(0, result.status(), result::output);
        assertTrue(Long.parseLong(result.output().strip()) < MAX_WAITING_MICROS, result::output);
    }

    @Test
    void timeoutsLimitsAndInvalidDataGiveDocumentedErrors() throws Exception {
        assertEquals(new Result(0, ""), program.run("errors", newMailboxDirectory()));
    }

    @Test
    void arrivalsAreReportedByWordSignalAndCallback() throws Exception {
        assertEquals(new Result(0, ""), program.run("notices", newMailboxDirectory()));
    }
}
