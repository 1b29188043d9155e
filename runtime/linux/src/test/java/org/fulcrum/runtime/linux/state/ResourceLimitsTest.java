package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.junit.jupiter.api.Test;

/** Tests the limits that a body gets, and the limit on processor time at home. */
class ResourceLimitsTest {
    private static final int MEMLOCK_INDEX = 7;
    private static final long CAP_IPC_LOCK = 1L << 14;

    private static Process start(String script) throws IOException {
        Process shell =
                new ProcessBuilder("bash", "-c", script + "; echo ready; while :; do read -t 0.05; done").start();
        assertEquals("ready", shell.inputReader().readLine());
        return shell;
    }

    @Test
    void bodyHasNoLimitOnLockedMemoryOnlyIfTheProgramIsExempt() throws IOException {
        Process shell = start("ulimit -l 4");
        try {
            int pid = (int) shell.pid();
            long expected = (ProcFs.statusMask(pid, "CapEff") & CAP_IPC_LOCK) == 0 ? 4096 : -1;
            assertEquals(
                    List.of(expected, expected), ResourceLimits.read(pid).subList(MEMLOCK_INDEX, MEMLOCK_INDEX + 2));
        } finally {
            shell.destroyForcibly();
        }
    }

    @Test
    void timeOnOtherNodesCountsTowardsTheSoftAndTheHardLimit() throws IOException, InterruptedException {
        Process shell = start("ulimit -t 200; ulimit -St 100; trap 'echo signalled' XCPU");
        try {
            int pid = (int) shell.pid();
            ResourceLimits.enforceProcessorTime(pid, TimeUnit.SECONDS.toNanos(90));
            assertEquals(List.of(100L, 200L), ResourceLimits.all(pid).subList(0, 2));
            ResourceLimits.enforceProcessorTime(pid, TimeUnit.SECONDS.toNanos(150));
            assertEquals("signalled", shell.inputReader().readLine());
            assertEquals(List.of(151L, 200L), ResourceLimits.all(pid).subList(0, 2));
            ResourceLimits.enforceProcessorTime(pid, TimeUnit.SECONDS.toNanos(200));
            assertTrue(shell.waitFor(1, TimeUnit.MINUTES));
            assertEquals(128 + SIGKILL, shell.exitValue());
        } finally {
            shell.destroyForcibly();
        }
    }
}
