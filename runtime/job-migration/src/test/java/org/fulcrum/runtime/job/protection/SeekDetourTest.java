package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frequent seeks of read-only files bypass the guard, but no others do. Needs root, but no node. */
@Tag("lab")
@Timeout(120)
@Sanitized
class SeekDetourTest {
    private static final String READER = """
            import ctypes, resource, select, signal, struct, threading
            libc = changes.libc
            write('records', '0123456789'); records = os.open('records', os.O_RDONLY)
            def code(): return ctypes.string_at(ctypes.cast(libc.lseek, ctypes.c_void_p), 16)
            original = code()
            def seek(times):
                for i in range(times): assert libc.lseek(records, i % 10, 0) == i % 10
            def seek_until_detour():
                while code() == original: seek(100)
            """;

    private final GuardedProgram program;

    SeekDetourTest(@TempDir Path base) throws IOException {
        program = new GuardedProgram(base, base);
        program.run(READER);
    }

    @AfterEach
    void end() {
        program.close();
    }

    @Test
    void frequentSeeksDoNotWait() throws IOException {
        program.checkpoint();
        program.run("""
                def waits(): return resource.getrusage(resource.RUSAGE_SELF).ru_nvcsw
                before = waits(); seek(10_004)
                assert waits() - before < 1000, waits() - before
                assert os.read(records, 2) == b'34' and libc.lseek(records, 0, 99) == -1
                """);
    }

    /** The guard traces a process only if it has a handler. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherThreadsDoNotNoticeTheChangeOfTheCode(boolean hasHandler) throws IOException {
        program.run("signal.signal(signal.SIGINT, " + (hasHandler ? "print" : "signal.SIG_DFL") + ")");
        program.guard.pauseTracing();
        program.checkpoint();
        program.guard.resumeTracing();
        program.run("""
                epoll, (source, sink), results = select.epoll(), os.pipe(), []
                epoll.register(source, select.EPOLLIN)
                def start(work):
                    thread = threading.Thread(target=lambda: results.append(work())); thread.start(); return thread
                waiter = start(lambda: libc.epoll_wait(epoll.fileno(), ctypes.create_string_buffer(12), 1, -1))
                for seeker in [start(seek_until_detour) for _ in range(4)]: seeker.join()
                os.write(sink, b'x'); waiter.join()
                assert results == [None] * 4 + [1], results
                assert ('TracerPid:\\t0' in read('/proc/self/status')) == (signal.getsignal(signal.SIGINT) != print)
                """);
    }

    /** The log lacks the bytes before the offset, so only the seek can save them. 8 is the number of lseek(2). */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "os.lseek(output, 0, 0)",
                "os.dup2(output, records); os.lseek(records, -300_000, 1)",
                "os.lseek(output, 200_000, 0); os.pwrite(output, b'new', 250_000); os.pwrite(output, b'new', 0)",
                "libc.syscall(8, output, 0, 0, ctypes.c_long(0x7ff5eec5 << 32))"
            })
    void changeBeforeTheOffsetOfAnOutputIsUndone(String rewind) throws IOException {
        program.run("output = os.open('output', os.O_WRONLY | os.O_CREAT); os.write(output, b'old' * 100_000)");
        SortedMap<String, String> expected = program.tree();
        long first = program.checkpoint();
        program.run("seek_until_detour(); seek(1); " + rewind + "; os.write(output, b'new')");
        program.crash();
        assertNotEquals(expected, program.tree());

        program.rollBack(first);

        assertEquals(expected, program.tree());
    }

    @Test
    void programWithItsOwnFilterKeepsItsCode() throws IOException {
        program.checkpoint();
        program.run("""
                PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS = 22, 38
                allow_all = ctypes.create_string_buffer(struct.pack('HBBI', 6, 0, 0, 0x7fff0000))
                libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
                assert libc.prctl(PR_SET_SECCOMP, 2, struct.pack('HP', 1, ctypes.addressof(allow_all))) == 0
                seek(1000); assert code() == original
                """);
    }
}
