package org.fulcrum.runtime.job.protection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Until its crash, a program does not notice its guard. Needs root, but no node. */
@Tag("lab")
@Timeout(300)
class GuardTest {
    /** The handler lets the guard trace the program. */
    private static final String TRACED = """
            import ctypes, select, signal
            signal.signal(signal.SIGTERM, lambda *_: None)
            assert 'TracerPid:\\t0' not in read('/proc/self/status')
            libc, epoll, events = changes.libc, select.epoll(), ctypes.create_string_buffer(128)
            """;

    private final GuardedProgram program;

    GuardTest(@TempDir Path base) throws IOException {
        program = new GuardedProgram(base, base);
    }

    @AfterEach
    void end() {
        program.close();
    }

    /** The signals never end, so a wait that began again with its whole timeout would never end either. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "libc.epoll_wait(epoll.fileno(), events, 1, 300)",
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
        await().until(() ->
                Files.readString(Path.of("/proc/" + program.pid() + "/syscall")).startsWith("232 "));

        program.guard.pauseTracing();

        program.run("assert result == 0");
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
