package org.fulcrum.runtime.move.steps;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.core.residency.Takeover;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.platform.ProcessImage;
import org.junit.jupiter.api.Test;

/** The process of this JVM stands for a deputy. */
class RecoveryTest {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final long START_TICKS = ProcFs.startTime(PID).orElseThrow();

    private static List<Journal.Entry> journal(long startTicks, String token) {
        ProcessImage image =
                new ProcessImage(PID, 0, 0, List.of(), List.of(), new byte[0], List.of(), new byte[0], List.of(), "x");
        Journal.AwayLocation away = new Journal.AwayLocation(
                "n2", new HostLink.ReattachAddress("10.0.0.2", 7801, token), Set.of(), Stage.PARKED);
        return List.of(new Journal.Entry(Takeover.Entry.AWAY, PID, startTicks, 0, 0, 1, CpuFeatures.NONE, image, away));
    }

    @Test
    void nodeDoesNotStartWhileAProgramWaitsOnRelease0_0() {
        IOException refused =
                assertThrows(IOException.class, () -> Recovery.requireReachableHosts(journal(START_TICKS, "00ff")));
        assertTrue(String.valueOf(refused.getMessage()).contains("n2, which runs release 0.0; start release 0.1"));
    }

    @Test
    void nodeStartsIfThatProgramHasEndedOrItsHostIsNewer() {
        assertDoesNotThrow(() -> Recovery.requireReachableHosts(journal(START_TICKS + 1, "00ff")));
        assertDoesNotThrow(() -> Recovery.requireReachableHosts(journal(START_TICKS, "00ff@spiffe://a/node/n2")));
    }
}
