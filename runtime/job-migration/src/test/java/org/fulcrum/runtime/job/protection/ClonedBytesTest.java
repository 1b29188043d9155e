package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On XFS, the guard saves a large file without copying it. Needs root, but no node. */
@SecondTier
@Tag("lab")
@Timeout(300)
@Sanitized
class ClonedBytesTest {
    private static final String LARGE_FILE =
            "fd = os.open('large', os.O_RDWR | os.O_CREAT); os.write(fd, os.urandom(10_000_001))";

    private final Path base;
    private final Path xfs;

    ClonedBytesTest(@TempDir Path base) {
        this.base = base;
        xfs = base.resolve("xfs");
    }

    private void shell(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(base.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, shell.waitFor(), output);
    }

    @BeforeEach
    void mount() throws IOException, InterruptedException {
        shell("chmod 755 .; mkdir xfs; truncate -s 320M disk; mkfs.xfs -q -m reflink=1 disk; mount -o loop disk xfs");
    }

    @AfterEach
    void unmount() throws IOException, InterruptedException {
        shell("umount --lazy xfs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "os.write(os.open('large', os.O_RDWR), bytes(9_000_000))",
                "os.write(fd, b'tail'); write('large', 'short')",
                "os.ftruncate(fd, 5_000_000); os.pwrite(fd, b'new', 7_000_000); os.lseek(fd, 1, 0); os.write(fd, b'new')"
            })
    void changesAreUndoneWithoutACopyInTheLog(String changes) throws IOException {
        try (GuardedProgram program = new GuardedProgram(xfs, xfs)) {
            program.run(LARGE_FILE);
            SortedMap<String, String> expected = program.tree();
            long log = program.checkpoint();
            program.run(changes);
            program.crash();
            assertNotEquals(expected, program.tree());
            assertTrue(Files.size(program.store.resolve("undo/" + log)) < 1 << 20);

            program.rollBack(log);

            assertEquals(expected, program.tree());
        }
    }

    @Test
    void shortenedCloneFailsTheRollback() throws IOException, InterruptedException {
        try (GuardedProgram program = new GuardedProgram(xfs, xfs)) {
            program.run(LARGE_FILE);
            long log = program.checkpoint();
            program.run("write('large', 'short')");
            program.crash();
            shell("truncate -s 64k xfs/store/undo/1.saved/*");

            assertTrue(assertThrows(JobRefused.class, () -> program.rollBack(log))
                    .toString()
                    .contains("is damaged"));
        }
    }
}
