package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.awaitility.Awaitility;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Creations in a new directory share their syncs, so a power failure can lose their records. Needs root, but no node.
 */
@Tag("lab")
@Timeout(120)
@Sanitized
class BatchesTest {
    private static final String UNPACK = """
            def unpack(top, count):
                for i in range(count):
                    if i % 10 == 0: os.makedirs(f'{top}/{i // 10}/below')
                    write(f'{top}/{i // 10}/below/{i}', 'own'); os.symlink('below', f'{top}/{i // 10}/{i}')
            """;

    private final GuardedProgram job;
    private final PythonLoop other;
    private long log;

    BatchesTest(@TempDir Path base) throws IOException {
        job = new GuardedProgram(base, base);
        other = job.startNeighbour();
        job.run(UNPACK);
    }

    @AfterEach
    void end() {
        job.close();
    }

    private List<UndoRecord> batches() throws IOException {
        return job.records().stream()
                .filter(record -> record.kind() == UndoRecord.Kind.BATCH)
                .toList();
    }

    /** Leaves only what the guard had synced when its last batch began. */
    private void failPowerInABatch() throws IOException {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> batches().size() > 2);
        job.crash();
        UndoRecord start = batches().get(2);
        long end = job.records().stream()
                .mapToLong(UndoRecord::position)
                .filter(position -> position > start.position())
                .findFirst()
                .orElseThrow();
        try (FileChannel file = FileChannel.open(job.store.resolve("undo/" + log), StandardOpenOption.WRITE)) {
            file.truncate(end);
        }
    }

    private RollbackNotes rollBack() throws IOException {
        return job.rollBack(
                log, new Rollback.Options(Long.MAX_VALUE, _ -> false, true, false, Duration.ofMinutes(2)), () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"pass", "os.mkdir('new')", "os.mkdir('new'); write('new/earlier', 'kept')"})
    void filesWithoutRecordsAreSetAsideAndNamed(String beforeCheckpoint) throws IOException {
        log = job.checkpoint(); // so the guard sees the new directory, and all batches have the same tree
        job.run("write('old', 'kept'); " + beforeCheckpoint);
        SortedMap<String, String> expected = job.tree();
        log = job.checkpoint();
        job.start("os.makedirs('new', exist_ok=True); os.rename('old', 'new/old'); unpack('new', 10**6)");
        failPowerInABatch();

        RollbackNotes notes = rollBack();

        assertEquals(expected, job.tree());
        assertFalse(notes.of(RollbackNotes.Kind.UNKNOWN).isEmpty());
        assertEquals(List.of(), notes.of(RollbackNotes.Kind.DIRECTORY));
    }

    @Test
    void earlierFileOfAnotherProgramStays() throws IOException {
        log = job.checkpoint();
        job.run("os.mkdir('new')");
        other.run("write('new/theirs', '1')");
        job.start("unpack('new', 10**6)");
        failPowerInABatch();

        assertEquals(List.of(job.work + "/new"), rollBack().of(RollbackNotes.Kind.DIRECTORY));
        assertEquals(Set.of("", "new", "new/theirs"), job.tree().keySet());
    }

    @Test
    void fileOfAnotherProgramStaysAfterTheEndOfABatch() throws IOException {
        log = job.checkpoint();
        while (batches().isEmpty()) {
            job.run("unpack(f'new/{time.time_ns()}', 100)");
        }
        Awaitility.await().until(() -> batches().getLast().number() == 0);
        other.run("write('new/theirs', '1')");
        job.crash();

        assertTrue(rollBack().of(RollbackNotes.Kind.UNKNOWN).isEmpty());
        assertEquals(Set.of("", "new", "new/theirs"), job.tree().keySet());
    }

    @Test
    void creationsInAnOldDirectoryWaitForTheirRecords() throws IOException {
        log = job.checkpoint();
        job.run("for i in range(300): write(str(i), 'own')");

        assertEquals(List.of(), batches());
    }
}
