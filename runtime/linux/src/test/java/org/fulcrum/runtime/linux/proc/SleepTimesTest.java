package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.Test;

/** Reads how long a thread has been waiting from the scheduler of this machine. */
class SleepTimesTest {
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Otherwise, the time of the previous wait would shorten the timeout of a new wait. */
    @Test
    void waitLongerThanItsTimeoutIsNotCounted() throws IOException {
        boolean schedulerReportsWaits = Files.exists(Path.of("/proc/self/sched"));
        Process sleeper = new ProcessBuilder("sleep", "60").start();
        try {
            int pid = (int) sleeper.pid();
            Await.until(
                    "the scheduler reports the wait, if it can",
                    () -> schedulerReportsWaits == (SleepTimes.of(pid).waitedNanos(pid, 60 * SECOND_NANOS) > 0));
            assertEquals(0, SleepTimes.of(pid).waitedNanos(pid, 1));
        } finally {
            sleeper.destroyForcibly();
        }
    }
}
