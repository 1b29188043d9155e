package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
        return new JobStore(directory, () -> LabelsTest.KEYS, JobStore.Rules.DEFAULT, state);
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
    void junkOfUsersIsNoErrorOfTheStorage() throws IOException {
        Files.createFile(directory.resolve(StoreMarker.NAME));
        Files.createFile(directory.resolve("j-a-00000001"));
        Files.createSymbolicLink(directory.resolve("j-a-00000002"), state);
        Files.createDirectories(directory.resolve("j-a-00000003/label"));

        assertEquals(
                List.of(false),
                store().list("").stream().map(StoreEntry::isUnreadable).toList());
    }

    @ParameterizedTest
    @CsvSource({"120, 0, false", "120, 90, false", "100, 90, true", "120, 900, true", "1200, 900, false"})
    void leaseMustOutlastTheRecoveryOfTheFileSystem(int lease, int recovery, boolean warns) {
        assertEquals(
                warns,
                new JobStore.Rules(Duration.ofSeconds(lease), 0)
                        .warningFor(Duration.ofSeconds(recovery))
                        .isPresent());
    }
}
