package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.Test;

/** Turns real processes into deputies, and back into programs. */
class DeputyParkingTest {
    private static final int SIGHUP = 1;
    private static final int SIGUSR1 = 10;
    private static final int SIGUSR2 = 12;
    private static final int SIGALRM = 14;
    private static final int SIGRTMIN = 34;
    private static final int MIRRORS = 40;

    /** Max number of signals that the relay has sent and the host has not confirmed (home/SignalRelay). */
    private static final int MAX_UNCONFIRMED_SIGNALS = 8;

    /**
     * A program that sleeps.
     *
     * @param shell parent of the program; the program must not be a child of this JVM, because the JVM waits for its
     *     children and would take the tracer's stops (ptrace(2), wait)
     */
    private record Sleeper(Process shell, int pid) {
        static Sleeper start() throws IOException {
            Process shell = new ProcessBuilder("sh", "-c", "sleep 60 & echo $!; wait $!").start();
            return new Sleeper(shell, Integer.parseInt(shell.inputReader().readLine()));
        }

        void kill() {
            Signals.send(pid, SIGKILL);
        }

        void assertKilled() throws InterruptedException {
            assertEquals(128 + SIGKILL, shell.waitFor());
        }
    }

    @Test
    void mirrorWithoutBodyThreadEndsWhenProgramReturns() throws IOException, InterruptedException {
        Sleeper sleeper = Sleeper.start();
        int pid = sleeper.pid();
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(new HomeProcessTest.InMemoryCrashRecord());
        Deputy deputy = leaving.park(image, _ -> {});
        long surplus = deputy.mirrors().spawnMirror(deputy.mirrors().any(), deputy.minDescriptor());
        assertTrue(surplus > 0, () -> "result of spawnMirror: " + surplus);
        assertEquals(
                Set.of(pid, deputy.listenerTid(), (int) surplus),
                Set.copyOf(ProcFs.threads(pid)),
                "threads of the deputy");
        HomeProcess returning = HomeProcess.unpark(deputy, image);
        assertEquals(image.tids(), Set.copyOf(ProcFs.threads(pid)), "threads of the returning process");
        sleeper.kill();
        returning.close();
        sleeper.assertKilled();
    }

    /** For example, a server creates a thread per request while it is away. */
    @Test
    void endedMirrorsLeaveNoDescriptorOpen() throws IOException, InterruptedException {
        Sleeper sleeper = Sleeper.start();
        int pid = sleeper.pid();
        HomeProcess leaving = HomeProcess.freeze(pid);
        Deputy deputy = leaving.park(leaving.capture(new HomeProcessTest.InMemoryCrashRecord()), _ -> {});
        Mirrors mirrors = deputy.mirrors();
        int before = countDescriptors(pid);
        for (int i = 0; i < MIRRORS; i++) {
            long tid = mirrors.spawnMirror(mirrors.any(), deputy.minDescriptor());
            mirrors.end(Objects.requireNonNull(mirrors.of((int) tid)), 0);
        }
        Await.until("all mirrors have ended", mirrors::awaitEnding);
        assertEquals(before, countDescriptors(pid));
        deputy.close();
        sleeper.kill();
        sleeper.assertKilled();
    }

    /** The kernel never shrinks a descriptor table, and select(2) ignores descriptors beyond the table's end. */
    @Test
    void descriptorTableOfDeputyDoesNotGrow() throws IOException, InterruptedException {
        Sleeper sleeper = Sleeper.start();
        int pid = sleeper.pid();
        Optional<String> before = ProcFs.status(pid, "FDSize");
        HomeProcess leaving = HomeProcess.freeze(pid);
        Deputy deputy = leaving.park(leaving.capture(new HomeProcessTest.InMemoryCrashRecord()), _ -> {});
        assertTrue(deputy.mirrors().spawnMirror(deputy.mirrors().any(), deputy.minDescriptor()) > 0);
        assertEquals(before, ProcFs.status(pid, "FDSize"));
        deputy.close();
        sleeper.kill();
        sleeper.assertKilled();
    }

    @Test
    void runtimeSocketsStillWorkAfterTheirNumbersChange() throws IOException, InterruptedException {
        Sleeper sleeper = Sleeper.start();
        int pid = sleeper.pid();
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(new HomeProcessTest.InMemoryCrashRecord());
        Deputy deputy = leaving.park(image, _ -> {});
        Mirrors mirrors = deputy.mirrors();
        Mirrors.Mirror first = mirrors.any();
        int second = (int) mirrors.spawnMirror(first, deputy.minDescriptor());
        int before = countDescriptors(pid);
        Set<Integer> runtimeDescriptors = deputy.runtimeDescriptors().keySet();
        assertEquals(3, runtimeDescriptors.size());
        for (int fd : runtimeDescriptors) {
            assertTrue(deputy.moveSocket(fd, first));
            assertEquals(fd, mirrors.call(first, Nr.DUP2, 0, fd), "the program uses this number now");
        }
        assertEquals(before + 3, countDescriptors(pid));
        assertEquals(pid, mirrors.call(first, Nr.GETPID));
        assertEquals(pid, mirrors.call(Objects.requireNonNull(mirrors.of(second)), Nr.GETPID));
        sendAndAwaitLogged(deputy, SIGHUP);
        assertEquals(List.of("1: 1"), describe(mirrors.signalLog()));
        HomeProcess returning = HomeProcess.unpark(deputy, image);
        assertEquals(before, countDescriptors(pid), "only the program's descriptors are still open");
        sleeper.kill();
        returning.close();
        sleeper.assertKilled();
    }

    /**
     * The runtime dies while the program comes home. The next runtime closes the descriptors that the earlier runtime
     * left in the deputy.
     */
    @Test
    void recoveryClosesNoDescriptorOfProgram() throws IOException, InterruptedException {
        Sleeper sleeper = Sleeper.start();
        int pid = sleeper.pid();
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(new HomeProcessTest.InMemoryCrashRecord());
        Deputy deputy = leaving.park(image, _ -> {});
        Mirrors mirrors = deputy.mirrors();
        long programDescriptor = mirrors.call(mirrors.any(), Nr.FCNTL, 0, 0, deputy.minDescriptor());
        assertTrue(programDescriptor > deputy.minDescriptor());
        int before = countDescriptors(pid);
        deputy.close();
        Deputy next = HomeProcess.recover(image.pid(), image, DeputyRecovery.Stage.RETURNING);
        assertEquals(before, countDescriptors(pid));
        assertEquals(0, next.mirrors().call(next.mirrors().any(), Nr.CLOSE, programDescriptor));
        next.close();
        sleeper.kill();
        sleeper.assertKilled();
    }

    private static int countDescriptors(int pid) {
        return Objects.requireNonNull(new File("/proc/" + pid + "/fd").list()).length;
    }

    /** The program has too few free descriptors for a deputy. It keeps its memory and continues. */
    @Test
    void programThatCannotBecomeDeputyContinues() throws IOException, InterruptedException {
        String script = "exec 3<&0; sh -c 'while read line; do echo got $line; done' <&3 3<&- & echo $!; wait $!";
        Process shell = new ProcessBuilder("sh", "-c", script).start();
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        shell.outputWriter().write("one\n");
        shell.outputWriter().flush();
        assertEquals("got one", output.readLine());
        assertEquals(
                0,
                new ProcessBuilder("prlimit", "--pid", "" + pid, "--nofile=4")
                        .start()
                        .waitFor());
        HomeProcessTest.InMemoryCrashRecord record = new HomeProcessTest.InMemoryCrashRecord();
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(record);
        assertThrows(KernelException.class, () -> leaving.park(image, _ -> {}));
        leaving.thaw(image, record);
        shell.outputWriter().write("two\n");
        shell.outputWriter().close();
        assertEquals("got two", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    @Test
    void signalsTakenByListenerSurviveRuntimeCrash() throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", "sleep 60 & echo $!; wait $!").start();
        int pid = Integer.parseInt(shell.inputReader().readLine());
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(new HomeProcessTest.InMemoryCrashRecord());
        Deputy deputy = leaving.park(image, _ -> {});
        sendAndAwaitLogged(deputy, SIGHUP);
        sendAndAwaitLogged(deputy, SIGUSR1);
        deputy.close(); // as if the runtime died: both signals stay unread in the socket
        Signals.send(pid, SIGUSR2);
        awaitTaken(pid); // the listener takes it, but no runtime is there
        Signals.send(pid, SIGALRM); // stays in the queue until the recovery
        Deputy next = HomeProcess.recover(image.pid(), image, DeputyRecovery.Stage.PARKED);
        awaitLogged(next);
        SignalLog log = next.mirrors().signalLog();
        assertEquals(List.of("1: 1", "2: 10", "3: 12", "4: 14"), describe(log));
        log.confirm(3);
        assertEquals(List.of("4: 14"), describe(log));
        next.close();
        Deputy last = HomeProcess.recover(image.pid(), image, DeputyRecovery.Stage.RETURNING);
        sendAndAwaitLogged(last, SIGHUP);
        assertEquals(List.of("4: 14", "5: 1"), describe(last.mirrors().signalLog()));
        HomeProcess returning = HomeProcess.unpark(last, image);
        Signals.send(pid, SIGKILL);
        returning.close();
        assertEquals(128 + SIGKILL, shell.waitFor());
    }

    @Test
    void signalLogHasRoomForAllUnconfirmedSignals() throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", "sleep 60 & echo $!; wait $!").start();
        int pid = Integer.parseInt(shell.inputReader().readLine());
        HomeProcess leaving = HomeProcess.freeze(pid);
        Deputy deputy = leaving.park(leaving.capture(new HomeProcessTest.InMemoryCrashRecord()), _ -> {});
        for (int i = 0; i < 2 * ParasiteLayout.SIGNAL_LOG_RECORDS; i++) {
            Signals.send(pid, SIGRTMIN);
        }
        HomeProcessTest.awaitCall(deputy.listenerTid(), Nr.SENDTO); // the socket is full
        int taken = describe(deputy.mirrors().signalLog()).size();
        assertTrue(
                taken > 0 && taken + MAX_UNCONFIRMED_SIGNALS < ParasiteLayout.SIGNAL_LOG_RECORDS,
                () -> "signals taken: " + taken);
        deputy.close();
        Signals.send(pid, SIGKILL);
        assertEquals(128 + SIGKILL, shell.waitFor());
    }

    /** Sends a signal. Waits until the listener has logged it, so that signals keep their order. */
    private static void sendAndAwaitLogged(Deputy deputy, int signal) {
        Signals.send(deputy.mirrors().pid(), signal);
        awaitLogged(deputy);
    }

    /** Waits until the listener has logged all signals, sent them to the runtime, and waits for the next signal. */
    private static void awaitLogged(Deputy deputy) {
        awaitTaken(deputy.mirrors().pid());
        HomeProcessTest.awaitCall(deputy.listenerTid(), Nr.RT_SIGTIMEDWAIT);
    }

    private static void awaitTaken(int pid) {
        Await.until("the listener has taken all signals", () -> ProcFs.statusMask(pid, "ShdPnd") == 0);
    }

    private static List<String> describe(SignalLog log) {
        return log.unconfirmed().stream()
                .map(s -> s.number() + ": " + SignalInfo.signal(s.info()))
                .toList();
    }
}
