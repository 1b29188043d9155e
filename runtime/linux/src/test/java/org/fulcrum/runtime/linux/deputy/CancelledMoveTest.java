package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGUSR1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.platform.ProcessImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cancels the move of a real process that waits in a call. The wait must end as it does without a move. */
@Timeout(120)
class CancelledMoveTest {
    /** Makes the call in its argument, which waits for the input. Prints the result. SIGUSR1 has a handler. */
    private static final String SCRIPT = """
            import ctypes, errno, os, select, signal, struct, sys
            libc = ctypes.CDLL(None, use_errno=True)
            signal.signal(signal.SIGUSR1, lambda *arguments: None)
            ALL, NONE = b"\\xff" * 128, bytes(128)
            polled = ctypes.create_string_buffer(struct.pack("ihh", 0, select.POLLIN, 0))
            selected = ctypes.create_string_buffer(b"\\x01", 128)
            event = ctypes.create_string_buffer(12)
            watch = select.epoll()
            watch.register(0, select.EPOLLIN)
            epoll = watch.fileno()
            print(os.getpid(), flush=True)
            result = eval("libc." + sys.argv[1])
            print(errno.errorcode[ctypes.get_errno()] if result < 0 else result, flush=True)
            """;

    private static final int TIMEOUT_MILLIS = 600_000;
    private static final int FREEZE_MILLIS = 300;

    /** The input ends directly after the move. So a wait that the signal has not ended returns 1. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ppoll(polled, 1, None, ALL)                  | 271 | 1
            pselect(1, selected, None, None, None, ALL)  | 270 | 1
            epoll_pwait(epoll, event, 1, -1, ALL)        | 281 | 1
            ppoll(polled, 1, None, NONE)                 | 271 | EINTR
            epoll_pwait(epoll, event, 1, -1, NONE)       | 281 | EINTR
            epoll_wait(epoll, event, 1, -1)              | 232 | EINTR
            poll(polled, 1, -1)                          | 7   | EINTR
            """)
    void signalDuringTheFreezeEndsOnlyWaitsThatAdmitIt(String call, int nr, String expected)
            throws IOException, InterruptedException {
        Process shell = start(call);
        int pid = Integer.parseInt(shell.inputReader().readLine());
        HomeProcessTest.awaitCall(pid, nr);
        HomeProcessTest.InMemoryCrashRecord record = new HomeProcessTest.InMemoryCrashRecord();
        HomeProcess frozen = HomeProcess.freeze(pid);
        ProcessImage image = frozen.capture(record);
        Signals.send(pid, SIGUSR1);
        frozen.thaw(image, record);
        shell.outputWriter().close();
        assertEquals(expected, shell.inputReader().readLine());
        assertEquals(0, shell.waitFor());
    }

    @Test
    void timeOfTheFreezeCountsTowardsTheTimeout() throws IOException, InterruptedException {
        Process shell = start("epoll_wait(epoll, event, 1, " + TIMEOUT_MILLIS + ")");
        int pid = Integer.parseInt(shell.inputReader().readLine());
        HomeProcessTest.awaitCall(pid, Nr.EPOLL_WAIT);
        HomeProcessTest.InMemoryCrashRecord record = new HomeProcessTest.InMemoryCrashRecord();
        HomeProcess frozen = HomeProcess.freeze(pid);
        ProcessImage image = frozen.capture(record);
        Thread.sleep(FREEZE_MILLIS);
        frozen.thaw(image, record);
        HomeProcessTest.awaitCall(pid, Nr.EPOLL_WAIT);
        long timeout = Long.decode(ProcFs.text(pid, "syscall").orElseThrow().split(" ", -1)[4]);
        shell.outputWriter().close();
        assertTrue(timeout > 0 && timeout <= TIMEOUT_MILLIS - FREEZE_MILLIS, () -> "timeout: " + timeout + " ms");
        assertEquals("1", shell.inputReader().readLine());
        assertEquals(0, shell.waitFor());
    }

    /** The program must not be a child of this JVM: see DeputyParkingTest. */
    private static Process start(String call) throws IOException {
        return new ProcessBuilder(
                        "sh", "-c", "exec 3<&0; /usr/bin/python3 -c \"$0\" \"$1\" <&3 & wait $!", SCRIPT, call)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
