package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frequent calls of pwrite(2) bypass the guard, but the rollback stays right. Needs root, but no node. */
@Tag("lab")
@Timeout(120)
@Sanitized
class WriteDetourTest {
    private static final String WRITER = """
            import ctypes, resource
            def fill(fd, times, start=0):
                for i in range(times): assert os.pwrite(fd, b'new', start + i % 100) == 3
            def waits(): return resource.getrusage(resource.RUSAGE_SELF).ru_nvcsw
            write('old', '0123456789' * 30_000); sql('create table t(n)')
            def insert(times):
                base = sqlite3.connect('db', isolation_level=None)
                base.executescript('pragma synchronous = off; pragma journal_mode = off')
                for i in range(times): base.execute('insert into t values (0)')
                return base
            """;

    private final GuardedProgram job;

    WriteDetourTest(@TempDir Path base) throws IOException {
        job = new GuardedProgram(base, base);
        job.run(WRITER);
    }

    @AfterEach
    void end() {
        job.close();
    }

    @Test
    void frequentWritesDoNotWait() throws IOException {
        job.run(
                "write('site', str(bytes.fromhex('b8120000000f05') in ctypes.string_at(ctypes.cast(changes.libc.pwrite, ctypes.c_void_p), 32)))");
        assumeTrue(Files.readString(job.work.resolve("site")).equals("True"), "glibc 2.41 and later get no detour");
        job.checkpoint();
        job.run("""
                fd = os.open('new', os.O_RDWR | os.O_CREAT)
                before = waits(); fill(fd, 50_000)
                assert waits() - before < 10_000, waits() - before
                assert changes.libc.pwrite(99, b'x', 1, 0) == -1 and read('new')[-3:] == 'new'
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fill(fd, 5000, 250_000); os.pwrite(fd, b'before the offset', 10)",
                "fill(fd, 5000, 250_000); os.dup2(os.open('db', os.O_RDWR), fd); fill(fd, 1, 2000)",
                "fill(fd, 5000, 250_000); os.waitpid(os.fork() or os._exit(time.sleep(0.5) or fill(fd, 1) or 0), 0)",
                "insert(3000); time.sleep(0.5); insert(3000)"
            })
    void allWritesAreUndone(String changes) throws IOException {
        job.run("fd = os.open('old', os.O_RDWR); os.lseek(fd, 200_000, 0)");
        SortedMap<String, String> expected = job.tree();
        long log = job.checkpoint();
        job.run(changes);
        job.crash();

        job.rollBack(log);

        assertEquals(expected, job.tree());
    }

    @Test
    void permitEndsBeforeACheckpoint() throws IOException {
        job.checkpoint();
        job.run("base = insert(3000)");
        job.guard.pauseTracing();
        SortedMap<String, String> expected = job.tree();
        long log = job.checkpoint();
        job.guard.resumeTracing();
        job.run("base.execute('insert into t values (1)')");
        job.awaitClosedFiles();
        job.crash();

        job.rollBack(log);

        assertEquals(expected, job.tree());
    }

    @Test
    void secondWriterOfADatabaseIsStillNoticed() throws IOException {
        PythonLoop other = job.startNeighbour();
        long log = job.checkpoint();
        job.run("base = insert(3000)");
        job.awaitClosedFiles();
        other.run("sql('insert into t values (1)')");
        job.run("base = insert(3000)");
        job.crash();

        assertThrows(JobRefused.class, () -> job.rollBack(log));
    }
}
