package org.fulcrum.runtime.job.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.runtime.job.caller.PumpRecord;
import org.fulcrum.runtime.job.caller.Pumps;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelayLinkTest {
    private static long hours(long count) {
        return Duration.ofHours(count).toNanos();
    }

    @Test
    void retriesEndOneDayAfterTheJobAndTheLastConnection() {
        RelayLink.Retries retries = new RelayLink.Retries();
        assertTrue(retries.continuesAfterFailure(true, hours(0)));
        assertTrue(retries.continuesAfterFailure(true, hours(100)));
        assertTrue(retries.continuesAfterFailure(false, hours(101)));
        assertTrue(retries.continuesAfterFailure(false, hours(124)));
        retries.noteConnection();
        assertTrue(retries.continuesAfterFailure(false, hours(126)));
        assertFalse(retries.continuesAfterFailure(false, hours(150)));
    }

    @Test
    void abandonedRelayIsConnectedOnceWhenItsCallerReturns(@TempDir Path directory) throws IOException {
        Pumps pumps = new Pumps(directory);
        AtomicInteger connections = new AtomicInteger();
        pumps.abandon(
                new PumpRecord("j-a", "m", "r", "n1", false, true, "pipe", ProcessId.NONE),
                connections::incrementAndGet);

        pumps.flush("j-b", () -> true);
        assertEquals(0, connections.get());
        pumps.flush("j-a", () -> true);
        pumps.flush("j-a", () -> true);
        assertEquals(1, connections.get());
    }
}
