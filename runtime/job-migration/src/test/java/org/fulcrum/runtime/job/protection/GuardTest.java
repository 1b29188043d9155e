package org.fulcrum.runtime.job.protection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Until its crash, a program does not notice its guard. Needs root, but no node. */
@Tag("lab")
@Timeout(300)
@Sanitized
class GuardTest {
    /** The handler lets the guard trace the program. */
    private static final String TRACED = """
            import ctypes, mmap, select, signal, socket
            signal.signal(signal.SIGTERM, lambda *_: None)
            assert 'TracerPid:\\t0' not in read('/proc/self/status')
            libc, epoll, events = changes.libc, select.epoll(), ctypes.create_string_buffer(128)
            def function(text):
                code = mmap.mmap(-1, 4096, mmap.MAP_PRIVATE, 7); code.write(bytes.fromhex(text))
                return lambda *given: ctypes.CFUNCTYPE(ctypes.c_int)(ctypes.addressof(ctypes.c_char.from_buffer(code)))(*given)
            # As in a static program: mov %rcx, %r10; mov $232, %eax; syscall; ret
            own_epoll_wait = function('4989ca b8e8000000 0f05 c3')
            # mov %rsp, %r9; sub $0x100000, %rsp; and $-4096, %rsp; mov %rax, (%rsp); mov $1, %eax; syscall; mov %r9, %rsp; ret
            write_at_end_of_stack = function('4989e1 4881ec00001000 4881e400f0ffff 48890424 b801000000 0f05 4c89cc c3')
            """;

    private final GuardedProgram program;

    GuardTest(@TempDir Path base) throws IOException {
        program = new GuardedProgram(base, base);
    }

    @AfterEach
    void end() {
        program.close();
    }

    /** Four processes keep the guard busy, so it almost always dies with a call that it has received. */
    @Test
    void callThatAKilledGuardHasReceivedContinues() throws IOException {
        program.run("""
                def work():
                    while not os.path.exists('stop'): os.chmod('.', 0o755)
                workers = [os.fork() or os._exit(work() or 0) for _ in range(4)]
                """);
        for (int i = 0; i < 5; i++) {
            program.replaceGuard();
        }
        program.run("write('stop', ''); assert [os.waitpid(pid, 0)[1] for pid in workers] == [0] * 4");
    }

    /** The runtime may end before its first order. */
    @Test
    void newGuardWithdrawsTheProtectionByItself() throws IOException {
        program.checkpoint();
        program.replaceGuard();
        assertEquals(new Guard.State(false, "its guard was killed"), program.guard.state());
    }

    /** The signals never end, so a wait that began again with its whole timeout would never end either. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "libc.epoll_wait(epoll.fileno(), events, 1, 300)",
                "own_epoll_wait(epoll.fileno(), events, 1, 300)",
                "libc.sigtimedwait(bytes(128), None, (ctypes.c_long * 2)(0, 300_000_000))"
            })
    void ignoredSignalsDoNotEndAWait(String wait) throws IOException {
        program.checkpoint();
        program.run(TRACED + """
                if os.fork() == 0:
                    while True: time.sleep(0.02); os.kill(os.getppid(), signal.SIGCHLD)
                start = time.monotonic()
                %s
                assert time.monotonic() - start > 0.299, time.monotonic() - start
                """.formatted(wait));
    }

    @Test
    void releaseForACheckpointDoesNotEndAWait() throws IOException {
        program.checkpoint();
        program.run(TRACED);
        program.start("result = libc.epoll_wait(epoll.fileno(), events, 1, 1000)");
        awaitCall(Nr.EPOLL_WAIT);

        program.guard.pauseTracing();

        program.run("assert result == 0");
    }

    /** Python with the option -u, for example, drops the rest of a short write. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            os.pipe() | os.write(sink, data)
            os.pipe() | write_at_end_of_stack(sink, data, len(data))
            [end.detach() for end in socket.socketpair()] | libc.send(sink, data, len(data), 0)
            """)
    void ignoredSignalsDoNotShortenAWrite(String ends, String write) throws IOException {
        program.checkpoint();
        program.run(TRACED + """
                (source, sink), data, got = %s, os.urandom(8 << 20), bytearray()
                if os.fork() == 0:
                    while len(got) < len(data): os.kill(os.getppid(), signal.SIGCHLD); got += os.read(source, 1000)
                    os._exit(got != data)
                assert %s == len(data)
                assert os.wait()[1] == 0
                """.formatted(ends, write));
    }

    @Test
    void writeOutlastsAReleaseButEndsWithAHandledSignal() throws IOException {
        program.checkpoint();
        program.run(TRACED + """
                (source, sink), parent = os.pipe(), os.path.realpath('/proc/self')
                if os.fork() == 0:
                    while 'TracerPid:\\t0' not in read(parent + '/status'): time.sleep(0.01)
                    os.read(source, 1 << 20); select.select([source], [], [])
                    os.kill(os.getppid(), signal.SIGTERM); os._exit(0)
                """);
        program.start("result = os.write(sink, bytes(1 << 20))");
        awaitCall(Nr.WRITE);

        program.guard.pauseTracing();

        program.run("assert result == 2 << 16, result");
    }

    private void awaitCall(int number) {
        await().until(() ->
                Files.readString(Path.of("/proc/" + program.pid() + "/syscall")).startsWith(number + " "));
    }

    @Test
    void hiddenProcessThatChangesAFileEndsTheProtection() throws IOException {
        program.checkpoint();

        program.run("PR_SET_DUMPABLE = 4; changes.libc.prctl(PR_SET_DUMPABLE, 0); write('file', '')");

        assertFalse(program.guard.state().isProtected());
    }

    /** Debuggers use PTRACE_TRACEME, and LeakSanitizer uses PTRACE_ATTACH. */
    @Test
    void programCanTraceItsChildren() throws IOException {
        program.checkpoint();
        program.run(TRACED + """
                if os.fork() == 0: os._exit(libc.ptrace(0, 0, 0, 0))
                assert os.wait()[1] == 0
                child = os.fork()
                if child == 0: signal.pause()
                assert libc.ptrace(16, child, 0, 0) == 0
                """);
    }

    @Test
    void repeatedMkdirOfALeftDirectorySucceedsOnce() throws IOException {
        program.run("os.mkdir('results')");
        new RollbackNotes(program.agent, program.store + "/undo", 1)
                .add(RollbackNotes.Kind.DIRECTORY, program.work + "/results");
        program.checkpoint();

        program.run("assert [changes.libc.mkdir(b'results', 0o755) for _ in 'ab'] == [0, -1]");
    }

    @Test
    void leaseOutlastsAShortAbsenceOfItsDirectory() throws IOException {
        program.checkpoint();
        Path away = Files.move(program.store, program.store.resolveSibling("away"));
        CompletableFuture<Boolean> renewal = CompletableFuture.supplyAsync(program.guard::protect);
        assertThrows(TimeoutException.class, () -> renewal.get(500, TimeUnit.MILLISECONDS));

        Files.move(away, program.store);

        assertTrue(renewal.join());
        assertEquals(new Guard.State(true, ""), program.guard.state());
    }
}
