package org.fulcrum.runtime.linux.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WatchedThreadTest {
    private static final WatchedThread.Limits SHORT_STALL =
            new WatchedThread.Limits(Duration.ofMillis(200), Duration.ofMinutes(1));

    @Test
    void stalledWorkIsGivenUpAndReleasedWhenItEnds() {
        CompletableFuture<String> server = new CompletableFuture<>();
        CompletableFuture<String> discarded = new CompletableFuture<>();
        CompletableFuture<Boolean> cleanUpCameLast = new CompletableFuture<>();
        try (WatchedThread thread = new WatchedThread("test", () -> false)) {
            assertThrows(
                    WatchedThread.Timeout.class, () -> thread.call(SHORT_STALL, server::join, discarded::complete));
            assertThrows(WatchedThread.Timeout.class, () -> thread.call(SHORT_STALL, () -> "next", _ -> {}));
            thread.cleanUp(SHORT_STALL, () -> cleanUpCameLast.complete(discarded.isDone()));
        }
        server.complete("late");

        assertEquals("late", discarded.orTimeout(30, TimeUnit.SECONDS).join());
        assertTrue(cleanUpCameLast.orTimeout(30, TimeUnit.SECONDS).join());
    }

    @Test
    void waitWithItsOwnTimeoutEndsOnlyAtTheTotalLimit() {
        CompletableFuture<String> peer = new CompletableFuture<>();
        WatchedThread.Limits limits = new WatchedThread.Limits(Duration.ofMillis(100), Duration.ofMillis(500));
        try (WatchedThread thread = new WatchedThread("test", () -> true)) {
            IOException failure =
                    assertThrows(WatchedThread.Timeout.class, () -> thread.call(limits, peer::join, _ -> {}));

            assertTrue(String.valueOf(failure.getMessage()).contains("takes more than"), failure::getMessage);
        } finally {
            peer.complete("");
        }
    }

    @Test
    void failureOfTheWorkReachesTheCaller() throws IOException {
        try (WatchedThread thread = new WatchedThread("test", () -> true)) {
            assertThrows(
                    NoSuchFileException.class,
                    () -> thread.call(SHORT_STALL, () -> Files.size(Path.of("/proc/0")), _ -> {}));
            assertEquals("next", thread.call(SHORT_STALL, () -> "next", _ -> {}));
        }
    }
}
