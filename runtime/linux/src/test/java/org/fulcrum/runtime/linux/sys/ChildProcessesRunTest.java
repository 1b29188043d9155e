package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChildProcessesRunTest {
    @Test
    void outputLargerThanAPipeIsReturnedWithTheStatus() throws IOException {
        ChildProcesses.Result result = ChildProcesses.run(
                        new ProcessBuilder("sh", "-c", "cat; head -c 200000 /dev/zero; exit 3"), Duration.ofMinutes(1))
                .orElseThrow();
        assertEquals(
                List.of(3, 200_000), List.of(result.status(), result.output().length()));
    }

    @Test
    void commandThatHangsIsKilled() throws IOException {
        assertEquals(Optional.empty(), ChildProcesses.run(new ProcessBuilder("sleep", "600"), Duration.ofMillis(50)));
    }

    @Test
    void timeoutAppliesWhileAGrandchildHasThePipe() throws IOException {
        assertEquals(
                Optional.empty(),
                ChildProcesses.run(new ProcessBuilder("sh", "-c", "sleep 60 & wait"), Duration.ofMillis(300)));
    }

    /** The command ends only after a while, so that a blocking read would have begun. */
    @Test
    void resultDoesNotWaitForAGrandchild() throws IOException {
        ChildProcesses.Result result = ChildProcesses.run(
                        new ProcessBuilder("sh", "-c", "sleep 60 & echo $!; sleep 0.2; exit 3"), Duration.ofMinutes(1))
                .orElseThrow();
        ProcessHandle.of(Long.parseLong(result.output().strip())).orElseThrow().destroyForcibly();
        assertEquals(3, result.status());
    }
}
