package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that a program away gets a signal before the result of a call that ends after the signal was sent. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignalOrderTest {
    private static final String COUNTER = """
            signals = []
            signal.signal(signal.SIGUSR1, lambda *_: signals.append(1))
            """;

    private final Lab lab;

    SignalOrderTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void signalToOwnGroupArrivesBeforeKillReturns() throws Exception {
        SelfMovingScript.run(lab, COUNTER + """
                os.setpgid(0, 0)
                move("n2")
                for sent in range(1, 200):
                    os.kill(0, signal.SIGUSR1)
                    assert len(signals) == sent
                """);
    }

    /** The signal often arrives just when the program begins its call. */
    @SecondTier
    @Test
    void signalOfChildArrivesBeforeItsAnswer() throws Exception {
        SelfMovingScript.run(lab, COUNTER + """
                question, answer = os.pipe(), os.pipe()
                if os.fork() == 0:
                    os.close(question[1])
                    while os.read(question[0], 1):
                        os.kill(os.getppid(), signal.SIGUSR1)
                        os.write(answer[1], b"a")
                    os._exit(0)
                move("n2")
                for sent in range(1, 2000):
                    os.write(question[1], b"q")
                    os.read(answer[0], 1)
                    assert len(signals) == sent
                """);
    }

    /** The stop signal starts a homecoming, which takes longer than the time until SIGCONT. */
    @SecondTier
    @Test
    void programRunsAfterStopAndContinueDuringItsHomecoming() throws Exception {
        SelfMovingScript.run(lab, """
                import time
                os.setpgid(0, 0)
                ballast = b"x" * (600 << 20)
                start, done = os.pipe(), os.pipe()
                if os.fork() == 0:
                    os.read(start[0], 1)
                    os.kill(os.getppid(), signal.SIGTSTP)
                    time.sleep(0.15)
                    os.kill(os.getppid(), signal.SIGCONT)
                    os.write(done[1], b"d")
                    os._exit(0)
                move("n2")
                os.write(start[1], b"s")
                os.read(done[0], 1)
                """);
    }

    /** After the rollback, SIGCONT reaches a body that ignores it, and that has the stop signal again. */
    @SecondTier
    @Test
    void programRunsAfterStopAndContinueDuringAHomecomingThatFails() throws Exception {
        SelfMovingScript.run(lab, """
            from pathlib import Path
            os.setpgid(0, 0)
            faults = Path("/run/fulcrum/faults")
            start, done = os.pipe(), os.pipe()
            if os.fork() == 0:
                os.read(start[0], 1)
                faults.mkdir(exist_ok=True)
                (faults / "RETURN_STOPPED").write_text("hold")
                (faults / "RETURN_RECEIVED").write_text("exception")
                os.kill(os.getppid(), signal.SIGTSTP)
                while not (faults / "held").exists():
                    time.sleep(0.01)
                os.kill(os.getppid(), signal.SIGCONT)
                time.sleep(0.1)
                (faults / "held").unlink()
                os.write(done[1], b"d")
                os._exit(0)
            move("n2")
            os.write(start[1], b"s")
            os.read(done[0], 1)
            assert not (faults / "RETURN_RECEIVED").exists()
            """);
    }

    /** A timer has at most one pending signal, which counts all its expirations. */
    @Test
    void pendingSignalOfTimerCountsExpirationsOnAllHosts() throws Exception {
        SelfMovingScript.run(lab, """
                import time
                CLOCK_MONOTONIC, TIMER_CREATE, TIMER_SETTIME, OVERRUN, INTERVAL = 1, 222, 223, 5, 10_000_000
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGRTMIN])
                timer = ctypes.c_int()
                assert libc.syscall(TIMER_CREATE, CLOCK_MONOTONIC, (ctypes.c_int * 16)(0, 0, signal.SIGRTMIN), ctypes.byref(timer)) == 0
                assert libc.syscall(TIMER_SETTIME, timer, 0, (ctypes.c_long * 4)(0, INTERVAL, 0, INTERVAL), None) == 0
                for node in "n2", "n3":
                    move(node)
                    time.sleep(1)
                info = (ctypes.c_int * 32)()
                libc.sigwaitinfo((ctypes.c_long * 16)(1 << signal.SIGRTMIN - 1), info)
                assert info[OVERRUN] >= 150, info[OVERRUN]
                """);
    }
}
