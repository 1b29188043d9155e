package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.fulcrum.lab.HeldMove;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the signals of a guest with several threads, and the end of its first thread. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreadSignalsTest {
    private final Lab lab;

    ThreadSignalsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void signalArrivesWhileItsThreadBeginsACall() throws IOException, InterruptedException {
        Process program =
                lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(LabNode.of(lab, "n1"), "directed"));
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("1000 signals arrived", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    @Test
    void signalEndsAWaitWithAMaskThatBeginsAtTheSameMoment() throws IOException, InterruptedException {
        Process program =
                lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(LabNode.of(lab, "n1"), "masked"));
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("40 waits ended with the signal", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    /** One signal of the timer is pending in the body, and a second one at home. */
    @Test
    void homecomingWithThreadsLosesNoExpirationOfATimer() throws IOException, InterruptedException {
        String script = """
                import ctypes, os, signal, struct, sys, threading, time
                libc, timer, PERIOD = ctypes.CDLL(None), ctypes.c_void_p(), 250_000_000
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
                threading.Thread(target=signal.pause, daemon=True).start()
                assert libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer)) == 0
                print(os.getpid(), flush=True)
                sys.stdin.readline()
                earliest = time.monotonic_ns()
                assert libc.timer_settime(timer, 0, struct.pack("4q", 0, PERIOD, 0, PERIOD), None) == 0
                began = time.monotonic_ns()
                while not signal.sigpending():
                    time.sleep(0.01)
                print("pending", flush=True)
                sys.stdin.readline()
                certain, received = (time.monotonic_ns() - began) // PERIOD, 0
                while info := signal.sigtimedwait([signal.SIGALRM], 0):
                    received += 1 + info.si_uid  # si_overrun has the same offset
                possible = (time.monotonic_ns() - earliest) // PERIOD
                print(certain - received, received - possible, sep="\\n")
                """;
        Process program = lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", "/usr/bin/python3", "-c", script);
        String pid = program.inputReader().readLine();
        lab.fulcrum("n1", "migrate", pid, "n2").requireSuccess();
        program.outputWriter().append('\n').flush();
        assertEquals("pending", program.inputReader().readLine());
        HeldMove move = new HeldMove(lab, Integer.parseInt(pid), "n1", FaultPoint.RETURN_STOPPED);
        Thread.sleep(Duration.ofSeconds(5));
        move.finish();
        program.getOutputStream().close();
        int missing = Integer.parseInt(program.inputReader().readLine());
        // An expiration while the program is being stopped may be lost (docs/engineers/system-calls.md).
        assertTrue(missing <= 4, () -> missing + " expirations are lost");
        int surplus = Integer.parseInt(program.inputReader().readLine());
        assertTrue(surplus <= 0, () -> surplus + " expirations arrived twice");
        assertEquals(0, program.waitFor());
    }

    @Test
    void programContinuesAfterItsFirstThreadHasEnded() throws IOException, InterruptedException {
        String script = """
                import ctypes, os, sys, threading
                libc, first = ctypes.CDLL(None), ctypes.c_ulong(threading.get_ident())
                def outlive():
                    libc.pthread_join(first, None)
                    print("alone", flush=True)
                    os._exit(7)
                threading.Thread(target=outlive).start()
                print(os.getpid(), flush=True)
                sys.stdin.read()
                libc.syscall(60, 0)
                """;
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", script);
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("alone", program.inputReader().readLine());
        assertEquals(7, program.waitFor());
    }
}
