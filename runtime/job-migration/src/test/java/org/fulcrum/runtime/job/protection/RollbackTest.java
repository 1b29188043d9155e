package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.ProcessFlags.MNT_DETACH;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.job.protection.RollbackNotes.Kind.CONFLICT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets a real program change files below a guard, and rolls the changes back. Needs root, but no node. */
@Tag("lab")
@Timeout(300)
@Sanitized
class RollbackTest {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);
    private static final Rollback.Options PLAIN = local(Long.MAX_VALUE, false);

    private static Rollback.Options local(long stopMillis, boolean acceptsConflicts) {
        return new Rollback.Options(stopMillis, _ -> false, false, acceptsConflicts, STEP_TIMEOUT);
    }

    static LongStream seeds() {
        return new Random(TestRun.seed()).longs(TestRun.quickOrFull(8, 120), 0, Integer.MAX_VALUE);
    }

    /** The crash may come between a log and the commit of its checkpoint. Further crashes interrupt the rollback. */
    @ParameterizedTest
    @MethodSource("seeds")
    void randomChangesAreUndone(long seed, @TempDir Path base) throws IOException {
        Random random = new Random(seed);
        Path storage = random.nextBoolean() ? base : Files.createTempDirectory(Path.of("/dev/shm"), "rollback");
        boolean replacesFiles = random.nextBoolean();
        try (GuardedProgram program = new GuardedProgram(base, storage)) {
            program.run("changes.run(" + seed + ", 300)");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            for (int logs = random.nextInt(3); logs > 0; logs--) {
                program.run("changes.run(" + random.nextInt() + ", 100)");
                program.checkpoint();
            }
            program.run("changes.run(" + random.nextInt() + ", 100)");
            program.start("changes.run(" + random.nextInt() + ", 300)");
            LockSupport.parkNanos(random.nextLong(30_000_000));
            program.crash();
            assertEquals(new Guard.State(true, ""), program.guard.state());
            assertNotEquals(expected, program.tree());
            boolean isDone = false;
            while (!isDone) {
                try {
                    isDone = program.rollBack(
                                    first,
                                    new Rollback.Options(
                                            Long.MAX_VALUE,
                                            path -> replacesFiles
                                                    && program.agent.call(Nr.ACCESS, FileCalls.parent(path), W_OK) == 0,
                                            random.nextInt(4) == 0,
                                            false,
                                            STEP_TIMEOUT),
                                    () -> {
                                        if (random.nextInt(40) == 0) {
                                            throw new InterruptedIOException();
                                        }
                                    })
                            .of(CONFLICT)
                            .isEmpty();
                } catch (InterruptedIOException crash) {
                    // The next node continues.
                }
            }
            assertEquals(expected, program.tree());
        } finally {
            if (!storage.equals(base)) {
                remove(storage);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            print(file=open('tree/src/file', 'a'))                                | 1
            os.chmod('tree/src/file', 0o600)                                      | 1
            os.link('tree/src/file', 'tree/src/link')                             | 1
            os.rename('tree/.git', 'tree/old'); write('tree/src/file', 'changed') | 1
            write('tree/src/new', '')                                             | 0
            """)
    void rollbackNamesTheRepositoryWhoseFilesItRestores(String change, int count, @TempDir Path base)
            throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("os.makedirs('tree/.git'); os.mkdir('tree/src'); write('tree/src/file', 'old')");
            long first = program.checkpoint();
            program.run(change);
            program.crash();

            List<String> named = program.rollBack(first, PLAIN, () -> {}).of(RollbackNotes.Kind.CHECKOUT);

            assertEquals(
                    count, named.stream().filter(path -> path.endsWith("/tree")).count(), named::toString);
        }
    }

    /** Version 3 only adds clones. A large file on another file system than the log gets none. */
    @Test
    void logOfVersion2IsUndone(@TempDir Path base) throws IOException {
        Path storage = Files.createTempDirectory(Path.of("/dev/shm"), "rollback");
        try (GuardedProgram program = new GuardedProgram(base, storage)) {
            program.run("write('large', 'old' * 2_000_000)");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            program.run("write('large', 'new'); write('new', '')");
            program.crash();
            Files.writeString(program.store.resolve("undo/" + first), "fulcrum-undo 2\n", StandardOpenOption.WRITE);

            program.rollBack(first);
            assertEquals(expected, program.tree());
        } finally {
            remove(storage);
        }
    }

    /** GlusterFS can bring an open file into this state without any call of the job. */
    @Test
    void openFileThatOnlyLooksDeletedStaysProtected(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("write('a', 'old'); fd = os.open('a', os.O_RDWR)");
            program.run("os.link('a', 'b'); os.unlink('a'); os.rename('b', 'a')");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            program.run("assert os.readlink(f'/proc/self/fd/{fd}').endswith('(deleted)'); os.pwrite(fd, b'newer', 0)");
            program.crash();

            assertEquals(new Guard.State(true, ""), program.guard.state());
            program.rollBack(first, PLAIN, () -> {});
            assertEquals(expected, program.tree());
        }
    }

    /** The saved file is a copy on another file system, so it outlasts its return. */
    @Test
    void rollbackContinuesAfterItHasMadeADirectoryReadOnly(@TempDir Path base) throws IOException {
        Path storage = Files.createTempDirectory(Path.of("/dev/shm"), "rollback");
        try (GuardedProgram program = new GuardedProgram(base, storage)) {
            program.run("os.mkdir('d'); print('old', file=open('d/f', 'w')); os.chmod('d', 0o500)");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            program.run("open('new', 'w'); os.chmod('d', 0o700); os.unlink('d/f')");
            program.crash();
            Path directory = program.work.resolve("d");

            assertThrows(
                    InterruptedIOException.class,
                    () -> program.rollBack(first, PLAIN, () -> {
                        if (!Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OWNER_WRITE)) {
                            throw new InterruptedIOException();
                        }
                    }));

            assertEquals(List.of(), program.rollBack(first, PLAIN, () -> {}).of(CONFLICT));
            assertEquals(expected, program.tree());
        } finally {
            remove(storage);
        }
    }

    private static void remove(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList().reversed()) {
                Files.delete(path);
            }
        }
    }

    @Test
    void rollbackKeepsWhatItRemovesAndLeavesOtherFilesAlone(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("log = open('log', 'a', 1); print('old', file=log)");
            long first = program.checkpoint();
            program.run("print('late', file=log); print('new', file=open('new', 'w'))");
            program.run("os.mkdir('results')");
            for (String probe : List.of("/.fulcrum-1f", "/results/.fulcrum-2e")) {
                program.agent.require("creating a probe", Nr.MKNOD, program.work + probe, S_IFREG | 0600, 0);
            }
            Files.writeString(program.work.resolve("other"), "of another job");
            program.crash();
            assertEquals(List.of(), program.rollBack(first, PLAIN, () -> {}).of(CONFLICT));
            assertEquals(Set.of("", "log", "other"), program.tree().keySet());
            assertEquals(Set.of("late\n", "new\n"), Set.copyOf(program.removed(first)));
        }
    }

    /**
     * The first node has begun to restore the file, and is delayed after a check of its lease. Its dirty pages arrive
     * last.
     */
    @Test
    void delayedAttemptDoesNotDisturbTheNextOne(@TempDir Path base) throws IOException {
        Duration timeout = Duration.ofSeconds(1);
        Rollback.Options onServer = new Rollback.Options(Long.MAX_VALUE, _ -> true, true, false, timeout);
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("table = open('table', 'wb', 0); table.write(b'a' * 200_000)");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            program.run("os.pwrite(table.fileno(), b'b', 0); os.pwrite(table.fileno(), b'b', 100_000)");
            program.crash();
            Path table = program.work.resolve("table");
            try (FileChannel dirtyPages = FileChannel.open(table, StandardOpenOption.WRITE)) {
                assertThrows(
                        RuntimeException.class,
                        () -> program.rollBack(first, onServer, () -> {
                            if (Files.readString(table).lastIndexOf('b') == 0) {
                                LockSupport.parkNanos(timeout.plusMillis(50).toNanos());
                            }
                        }));
                assertEquals(0, Files.readString(table).lastIndexOf('b'));

                long startNanos = System.nanoTime();
                assertEquals(
                        List.of(), program.rollBack(first, onServer, () -> {}).of(CONFLICT));
                assertTrue(System.nanoTime() - startNanos > timeout.toNanos());
                dirtyPages.write(ByteBuffer.wrap(new byte[] {'c'}), 100_000);
            }
            assertEquals(expected, program.tree());
        }
    }

    @Test
    void changeOfAnOpenFileAfterTheCrashStopsTheRollback(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("log = open('log', 'a', 1)");
            long first = program.checkpoint();
            program.run("print('own', file=log)");
            program.crash();
            long end = System.currentTimeMillis();
            LockSupport.parkNanos(50_000_000);
            Path file = Files.writeString(program.work.resolve("log"), "other", StandardOpenOption.APPEND);
            String refusal = assertThrows(JobRefused.class, () -> program.rollBack(first, local(end, false), () -> {}))
                    .reason()
                    .text();
            assertTrue(
                    refusal.contains(file + " has changed after")
                            && Files.readString(file).endsWith("other"),
                    refusal);
            assertEquals(
                    1,
                    program.rollBack(first, local(end, true), () -> {})
                            .of(CONFLICT)
                            .size());
        }
    }

    /** gzip counts the links of a file, and SQLite compares its inode number. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "os.link('a', 'b')",
                "os.link('a', 'b'); os.unlink('b'); assert os.stat('a').st_nlink == 1",
                "os.link('a', 'b'); os.unlink('a'); assert os.stat('b').st_nlink == 1",
                "os.link('a', 'b'); append('b', 'new'); os.unlink('a'); os.unlink('b')",
                "write('a', 'new', 'r+'); os.unlink('a')"
            })
    void fileKeepsItsInodeAndGetsNoFurtherLink(String statement, @TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("write('a', 'old')");
            SortedMap<String, String> expected = program.tree();
            Object inode = Files.getAttribute(program.work.resolve("a"), "unix:ino");
            long first = program.checkpoint();
            program.run(statement);
            program.crash();

            assertEquals(List.of(), program.rollBack(first, PLAIN, () -> {}).of(CONFLICT));
            assertEquals(expected, program.tree());
            assertEquals(inode, Files.getAttribute(program.work.resolve("a"), "unix:ino"));
        }
    }

    @Test
    void removedLinkFromBeforeTheCheckpointNeedsNoCopy(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.checkpoint();
            program.run("write('input', 'old'); os.link('input', 'staged')");
            SortedMap<String, String> expected = program.tree();
            long second = program.checkpoint();
            program.run("os.unlink('staged'); assert os.stat('input').st_nlink == 1");
            program.crash();

            assertEquals(List.of(), program.rollBack(second, PLAIN, () -> {}).of(CONFLICT));
            assertEquals(expected, program.tree());
        }
    }

    @Test
    void outputThatExceedsTheCheckpointDirectoryStaysOnItsOwnFileSystem(@TempDir Path base, @TempDir Path storage)
            throws IOException {
        RUNTIME.require("mounting", Nr.MOUNT, "work", base.toString(), "tmpfs", 0, "size=64m");
        RUNTIME.require("mounting", Nr.MOUNT, "store", storage.toString(), "tmpfs", 0, "size=2m");
        try (GuardedProgram program = new GuardedProgram(base, storage)) {
            program.run("write('log', 'old')");
            SortedMap<String, String> expected = program.tree();
            long first = program.checkpoint();
            program.run("append('log', 'x' * 3_000_000); write('new', 'x' * 4_000_000)");
            program.crash();

            assertEquals(List.of(), program.rollBack(first, PLAIN, () -> {}).of(RollbackNotes.Kind.DISCARDED));
            assertEquals(expected, program.tree());
            assertEquals(
                    List.of(3_000_003L, 4_000_000L),
                    RemovedFiles.withAnnexes(program.agent, program.store + "/undo/1.removed").stream()
                            .limit(1)
                            .flatMap(annex -> program.agent.list(annex).stream())
                            .map(path -> Path.of(path).toFile().length())
                            .sorted()
                            .toList());
            assertTrue(Files.getFileStore(storage).getUsableSpace() > 1_800_000);
        } finally {
            Stream.of(base, storage).forEach(mount -> RUNTIME.call(Nr.UMOUNT2, mount.toString(), MNT_DETACH));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"os.symlink('/dev/zero', path)", "os.mkfifo(path)", "open(path, 'w').truncate(1 << 29)"})
    void damagedProgressIsRefusedAtOnce(String statement, @TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("path = '../store/undo/1.progress'; " + statement);
            long first = program.checkpoint();
            program.crash();

            String error = assertThrows(IllegalStateException.class, () -> program.rollBack(first, PLAIN, () -> {}))
                    .toString();
            assertTrue(error.contains("1.progress is damaged"), error);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "open('large', 'w') | exceeds checkpoint.copy.limit",
                "open('huge', 'r+') | exceeds checkpoint.copy.limit",
                "changes.libc.syscall(206, 1, bytes(8)) | native AIO",
                "changes.libc.renameat2(-100, b'small', -100, b'large', 2) | it exchanges"
            })
    void changeOutsideOfTheGuaranteeWithdrawsTheCheckpoint(String statement, String cause, @TempDir Path base)
            throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("open('small', 'w').close(); open('large', 'w').truncate(" + 2 * GuardedProgram.COPY_LIMIT_BYTES
                    + "); open('huge', 'w').truncate(" + 17 * GuardedProgram.COPY_LIMIT_BYTES + ")");
            program.checkpoint();
            program.run(statement);
            Guard.State state = program.guard.state();
            assertTrue(
                    !state.isProtected() && state.cause().contains(cause) && !program.guard.protect(), state::toString);
            assertTrue(Files.exists(base.resolve("store/lease.withdrawn.m.n1")));
        }
    }

    /** The second round changes more than the copy limit, and the last checkpoint fails before its commit. */
    @Test
    void largeOpenFileStaysProtectedAndOnlyItsChangesAreLogged(@TempDir Path base) throws IOException {
        long limit = GuardedProgram.COPY_LIMIT_BYTES;
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("import os; large = open('large', 'wb+', buffering=0); large.truncate(" + 2 * limit + ")");
            long log = program.checkpoint();
            for (long bytes : List.of(100L, limit + 1, 200L, 70_000L)) {
                program.run("os.pwrite(large.fileno(), os.urandom(" + bytes
                        + "), 65000); os.pwrite(large.fileno(), b'tail', os.path.getsize('large'))");
                log = program.checkpoint();
            }
            SortedMap<String, String> before = program.tree();
            assertTrue(Files.size(base.resolve("store/undo/" + log)) < limit / 16);

            program.run("large.write(os.urandom(300000))");
            assertTrue(program.beginLog());
            program.run("large.write(os.urandom(300000)); large.truncate(1000000)");
            assertTrue(program.guard.state().isProtected());
            program.crash();
            program.rollBack(log);

            assertEquals(before, program.tree());
        }
    }

    /** Python's handlers lack SA_RESTART, and Python does not repeat these calls. */
    @Test
    void signalsInterruptOnlyTheCallsThatTheyInterruptWithoutAGuard(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.checkpoint();
            program.run("""
                    import signal
                    signal.signal(signal.SIGALRM, lambda *_: None)
                    signal.setitimer(signal.ITIMER_REAL, 0.0005, 0.0005)
                    open('a', 'w').close()
                    for _ in range(3000): os.rename('a', 'b'); os.rename('b', 'a')
                    os.mkfifo('pipe')
                    signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
                    assert changes.libc.open(b'pipe', os.O_WRONLY) == -1
                    """);
        }
    }
}
