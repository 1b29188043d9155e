package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.security.SealKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobStoreTest {
    @TempDir
    private Path directory;

    @TempDir
    private Path state;

    /** Each call stands for a new runtime. */
    private JobStore store() {
        return new JobStore(directory, () -> LabelsTest.KEYS, CheckpointRules.DEFAULT, state);
    }

    @Test
    void emptyMountPointIsAnError() {
        assertTrue(String.valueOf(assertThrows(IOException.class, () -> store().list("j-a"))
                        .getMessage())
                .contains("not mounted"));
    }

    @Test
    void newDirectoryIsEmptyUntilItsMarkerDisappears() throws IOException {
        Files.setAttribute(directory, "unix:mode", 01777);
        assertEquals(List.of(), store().list(""));

        Files.delete(directory.resolve(StoreMarker.NAME));

        assertThrows(IOException.class, () -> store().list(""));
        Files.createFile(directory.resolve(StoreMarker.NAME));
        assertEquals(List.of(), store().list(""));
    }

    @Test
    void onlyAMountedDirectoryGetsTheAdviceToChangeItsMode() throws IOException {
        Files.createFile(directory.resolve(StoreMarker.NAME));
        assertEquals(List.of(), store().list(""));
        assertTrue(store().problem().orElseThrow().contains("install -d"));

        Files.delete(directory.resolve(StoreMarker.NAME));

        String problem = store().problem().orElseThrow();
        assertTrue(problem.contains("not mounted") && !problem.contains("install -d"), problem);
    }

    @Test
    void junkOfUsersIsNoErrorOfTheStorage() throws IOException {
        Files.createFile(directory.resolve(StoreMarker.NAME));
        Files.createFile(directory.resolve("j-a-00000001"));
        Files.createSymbolicLink(directory.resolve("j-a-00000002"), state);
        Files.createDirectories(directory.resolve("j-a-00000003/label"));

        assertEquals(
                List.of(false),
                store().list("").stream().map(StoreEntry::isUnreadable).toList());
    }

    /** A listing asks for the keys once per entry, so slow keys stand for a slow file server. */
    private JobStore slowStore(int entries, Duration timeout, Runnable delay) throws IOException {
        Files.createFile(directory.resolve(StoreMarker.NAME));
        for (int i = 0; i < entries; i++) {
            Files.createDirectory(directory.resolve("j-a-%08x".formatted(i)));
        }
        assertEquals(entries, store().list("").size()); // loads the classes outside the short timeout
        SealKeys.Source keys = () -> {
            delay.run();
            return LabelsTest.KEYS;
        };
        return new JobStore(directory, keys, CheckpointRules.DEFAULT, state, timeout);
    }

    @Test
    void listingOutlastsTheTimeoutWhileItMakesProgress() throws IOException {
        JobStore store = slowStore(50, Duration.ofSeconds(2), () -> LockSupport.parkNanos(50_000_000));

        assertEquals(50, store.list("").size());
    }

    @Test
    void listingTimesOutWhenItsProgressStops() throws IOException {
        Semaphore answers = new Semaphore(2);
        JobStore store = slowStore(3, Duration.ofMillis(200), answers::acquireUninterruptibly);

        // The daemon thread stays blocked, as with a dead server. So it cannot write while JUnit removes the directory.
        assertTrue(assertThrows(IOException.class, () -> store.list("")).getCause() instanceof TimeoutException);
    }

    @ParameterizedTest
    @CsvSource({"120, 0, false", "120, 90, false", "100, 90, true", "120, 900, true", "1200, 900, false"})
    void leaseMustOutlastTheRecoveryOfTheFileSystem(int lease, int recovery, boolean warns) {
        assertEquals(
                warns,
                new CheckpointRules(Duration.ofSeconds(lease), 0)
                        .warningFor(Duration.ofSeconds(recovery))
                        .isPresent());
    }
}
