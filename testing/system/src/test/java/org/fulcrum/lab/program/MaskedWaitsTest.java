package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.HeldMove;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a signal during each kind of move to a program that waits in a call with its own signal mask. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MaskedWaitsTest {
    /** Makes the call in its argument once per move. Prints the result, and then reads one byte. */
    private static final String SCRIPT = """
            import ctypes, errno, os, select, signal, struct, sys
            libc = ctypes.CDLL(None, use_errno=True)
            signal.signal(signal.SIGUSR1, lambda *arguments: None)
            ALL, NONE = b"\\xff" * 128, bytes(128)
            polled = ctypes.create_string_buffer(struct.pack("ihh", 0, select.POLLIN, 0))
            event = ctypes.create_string_buffer(12)
            watch = select.epoll()
            watch.register(0, select.EPOLLIN)
            epoll = watch.fileno()
            seconds = lambda count: (ctypes.c_long * 2)(count, 0)
            print(os.getpid(), flush=True)
            for _ in range(3):
                selected = ctypes.create_string_buffer(b"\\x01", 128)
                print("waiting", flush=True)
                result = eval("libc." + sys.argv[1])
                print(errno.errorcode[ctypes.get_errno()] if result < 0 else result, flush=True)
                os.read(0, 1)
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private record Move(String source, String target, FaultPoint frozen) {}

    private static final List<Move> MOVES = List.of(
            new Move("n1", "n2", FaultPoint.DEPART_CAPTURED),
            new Move("n2", "n3", FaultPoint.ONWARD_STOPPED),
            new Move("n3", "n1", FaultPoint.RETURN_STOPPED));

    private final Lab lab;

    MaskedWaitsTest(Lab lab) {
        this.lab = lab;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ppoll(polled, 1, None, NONE)                 | 271
            pselect(1, selected, None, None, None, NONE) | 270
            pselect(1, selected, None, None, None, None) | 270
            epoll_pwait(epoll, event, 1, 600000, NONE)   | 281
            sigsuspend(NONE)                             | 130
            """)
    void signalEndsAWaitThatAdmitsIt(String call, int nr) throws IOException, InterruptedException {
        Process program = start(call);
        int pid = Integer.parseInt(program.inputReader().readLine());
        for (Move move : MOVES) {
            signalDuring(move, program, pid, nr).finish();
            assertEquals("EINTR", program.inputReader().readLine(), move::toString);
            program.outputWriter().append('x').flush();
        }
        assertEquals(0, program.waitFor());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ppoll(polled, 1, None, ALL)           | 271
            epoll_pwait(epoll, event, 1, -1, ALL) | 281
            """)
    void signalDoesNotEndAWaitThatBlocksIt(String call, int nr) throws IOException, InterruptedException {
        Process program = start(call);
        int pid = Integer.parseInt(program.inputReader().readLine());
        for (Move move : MOVES) {
            signalDuring(move, program, pid, nr).finish();
            program.outputWriter().append('x').flush();
            assertEquals("1", program.inputReader().readLine(), move::toString);
        }
        assertEquals(0, program.waitFor());
    }

    /** The thread blocks the signal outside the call, so only the call can receive it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ppoll(polled, 1, seconds(3), NONE)                  | 271
            epoll_pwait(epoll, event, 1, 3000, NONE)            | 281
            epoll_pwait2(epoll, event, 1, seconds(3), NONE)     | 441
            """)
    void signalEndsAWaitWhoseTimeoutExpiresLaterInThePause(String call, int nr)
            throws IOException, InterruptedException {
        Process program = start("sigblock(1 << signal.SIGUSR1 - 1) * 0 + libc." + call);
        int pid = Integer.parseInt(program.inputReader().readLine());
        for (Move move : MOVES) {
            HeldMove held = signalDuring(move, program, pid, nr);
            Thread.sleep(Duration.ofSeconds(3));
            held.finish();
            assertEquals("EINTR", program.inputReader().readLine(), move::toString);
            program.outputWriter().append('x').flush();
        }
        assertEquals(0, program.waitFor());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ppoll(polled, 1, seconds(3), NONE)",
                "pselect(1, selected, None, None, seconds(3), NONE)",
                "epoll_pwait(epoll, event, 1, 3000, NONE)"
            })
    void signalEndsAWaitEvenIfItReachesTheHostWithTheTimeout(String call) throws IOException, InterruptedException {
        Process program = start("sigblock(1 << signal.SIGUSR1 - 1) * 0 + libc.getchar() * 0 + libc." + call);
        String pid = program.inputReader().readLine();
        assertEquals("waiting", program.inputReader().readLine());
        lab.fulcrum("n1", "migrate", pid, "n2").requireSuccess();
        program.outputWriter().append('x').flush();
        String findCall = "grep -qE '^(270|271|281) ' /proc/" + pid + "/syscall";
        Waits.until(
                "the call waits",
                TIMEOUT,
                () -> lab.exec("n1", "sh", "-c", findCall).status() == 0);
        NodeRuntime host = new NodeRuntime(lab, "n2");
        host.pause();
        lab.exec("n1", "kill", "-USR1", pid).requireSuccess();
        Thread.sleep(Duration.ofSeconds(3));
        host.resume();
        assertEquals("EINTR", program.inputReader().readLine());
        lab.exec("n1", "kill", pid).requireSuccess();
    }

    private Process start(String call) {
        return lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", "/usr/bin/python3", "-c", SCRIPT, call);
    }

    private HeldMove signalDuring(Move move, Process program, int pid, int nr) throws IOException {
        assertEquals("waiting", program.inputReader().readLine());
        String waitingNode = nr == Nr.RT_SIGSUSPEND ? move.source() : "n1"; // the other calls wait at home
        String findCall = "for p in $(pgrep -x python3); do cat /proc/$p/task/*/syscall; done | grep -q '^" + nr + " '";
        Waits.until(
                "the call waits",
                TIMEOUT,
                () -> lab.exec(waitingNode, "sh", "-c", findCall + " && echo found")
                        .text()
                        .contains("found"));
        HeldMove held = new HeldMove(lab, pid, move.target(), move.frozen());
        lab.exec("n1", "kill", "-USR1", Integer.toString(pid)).requireSuccess();
        return held;
    }
}
