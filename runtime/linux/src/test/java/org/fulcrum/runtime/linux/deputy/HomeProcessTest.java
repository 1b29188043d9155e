package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Freezes real processes. Checks that they continue after a cancelled move or after the death of their tracer. */
class HomeProcessTest {
    private static final int FREEZES = 300;
    private static final int SPAWN_FREEZES = TestRun.quickOrFull(400, 2_000);
    private static final long SEED = TestRun.seed();
    private static final int KILLS = Integer.getInteger("fulcrum.test.kills", TestRun.quickOrFull(2, 8));
    private static final int MAX_KILLS = 20 * KILLS;
    private static final int CANCELLED_MOVES = 20;
    private static final int MOVE_INTERVAL_MILLIS = 30;
    private static final int MAX_KILL_DELAY_MICROS = 30_000;
    private static final long POLL_TIMEOUT_MILLIS = 60_000;
    private static final long TIME_BEFORE_FREEZE_MILLIS = 500;
    private static final int HOLDER_TIMEOUT_MILLIS = 60_000;

    /** Number of threads that the program resting.c starts. */
    private static final int RESTING_THREADS = 12;

    private static final int SIGNALS = 5_000;
    private static final int FIRST_REAL_TIME_SIGNAL = 34;
    private static final long SIGNAL_INTERVAL_NANOS = 200_000;

    /** Calls the function run until the input ends. */
    private static final String REPETITION = """
            #include <poll.h>

            int main(void)
            {
                struct pollfd input = {.fd = 0};
                int failed = 0;

                do
                    failed += run();
                while (poll(&input, 1, 0) == 0);
                return failed;
            }
            """;

    /** Stores in memory what the next runtime would find after a crash. */
    static final class InMemoryCrashRecord implements HomeProcess.CrashRecord {
        final AtomicReference<ProcessImage> undo = new AtomicReference<>();

        @Override
        public void saveUndo(ProcessImage image) {
            undo.set(image);
        }

        @Override
        public void clearUndo() {
            undo.set(null);
        }
    }

    @Test
    void programSleepsAfterDeathOfTracerUntilItIsRestored() throws IOException, InterruptedException {
        // At the end, the program waits for its input, so that it cannot end before it is frozen.
        String script = "i=0; while [ $i -lt 400000 ]; do i=$((i+1)); done; read line; echo counted $i";
        // The program must not be a child of this JVM: see DeputyParkingTest.
        Process shell =
                new ProcessBuilder("sh", "-c", "exec 3<&0; sh -c '" + script + "' <&3 & echo $!; wait $!").start();
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        InMemoryCrashRecord record = new InMemoryCrashRecord();
        HomeProcess frozen = HomeProcess.freeze(pid);
        frozen.capture(record);
        ProcessImage undo = record.undo.get();
        assertNotNull(undo, "the capture has saved no crash record");
        frozen.close(); // the tracer ends while all threads are stopped in injected code
        awaitState(pid, 'S');
        HomeProcess.restore(undo.pid(), undo, record);
        shell.outputWriter().close();
        assertEquals("counted 400000", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    /**
     * A thread in vfork(2) stops only after its child has executed a program or ended. The new child has the same
     * tracer as its parent.
     */
    @Test
    @Timeout(180)
    void childrenStartedDuringFreezesRunNormally() throws IOException, InterruptedException {
        String script = """
                import os, select, sys
                print(os.getpid(), flush=True)
                failed = children = 0
                while not select.select([sys.stdin], [], [], 0)[0]:
                    child = os.posix_spawn("/bin/true", ["true"], {})
                    failed += os.waitpid(child, 0)[1] != 0
                    children += 1
                print(failed, "of some children failed" if children else "of no children failed")
                """;
        Process shell =
                new ProcessBuilder("sh", "-c", "exec 3<&0; /usr/bin/python3 -c \"$0\" <&3 & wait $!", script).start();
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        for (int i = 0; i < SPAWN_FREEZES; i++) {
            HomeProcess.freeze(pid).close();
        }
        shell.outputWriter().close();
        assertEquals("0 of some children failed", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    /** A {@link Holder} starts and cancels moves of the program, and is killed at random moments. */
    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"counting", "resting"})
    void programWithThreadsSurvivesDeathOfTracers(String name, @TempDir Path directory)
            throws IOException, InterruptedException {
        Process shell = startUntilInputEnds(compile(directory, name));
        Path record = directory.resolve("record");
        Random random = new Random(SEED);
        int killsDuringMove = 0;
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        // The moment of each kill is random. The test continues until at least one kill happens during a move.
        for (int i = 0; i < KILLS || killsDuringMove == 0 && i < MAX_KILLS; i++) {
            Process holder = startHolder(pid, record);
            assertEquals("ready", holder.inputReader().readLine());
            // On a busy machine, the freeze alone takes longer than the delay. Every second delay therefore starts
            // after the freeze.
            if (i % 2 == 1) {
                assertEquals("saved", holder.inputReader().readLine());
            }
            TimeUnit.MICROSECONDS.sleep(random.nextInt(MAX_KILL_DELAY_MICROS));
            holder.destroyForcibly().waitFor();
            if (Files.exists(record)) {
                killsDuringMove++;
                HomeProcess.restore(Holder.readRecord(record).pid(), Holder.readRecord(record), new Holder(record));
            }
            assertTrue(ProcFs.state(pid).isPresent(), "the program died after kill " + i + ", seed " + SEED);
        }
        shell.outputWriter().close();
        assertEquals("0 wrong", output.readLine());
        assertEquals(0, shell.waitFor());
        assertTrue(killsDuringMove > 0, "no kill happened during a move");
    }

    /**
     * The {@link Holder} ends at a random moment after the program's pages have come home. No signal may be lost or
     * change its place in the order.
     */
    @SecondTier
    @Test
    @Timeout(180)
    void signalsKeepTheirOrderWhenTracerDiesDuringHomecoming(@TempDir Path directory)
            throws IOException, InterruptedException {
        Process shell = startUntilInputEnds(compile(directory, "numbered"));
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        Path record = directory.resolve("record");
        Random random = new Random(SEED);
        int deathsDuringHomecoming = 0;
        for (int i = 0; i < KILLS || deathsDuringHomecoming == 0 && i < MAX_KILLS; i++) {
            try (ServerSocket host = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                host.setSoTimeout(HOLDER_TIMEOUT_MILLIS);
                String lifeMicros = Integer.toString(random.nextInt(MAX_KILL_DELAY_MICROS));
                Process holder = startHolder(pid, record, Integer.toString(host.getLocalPort()), lifeMicros);
                byte[] pages;
                try (Socket leaving = host.accept()) {
                    pages = leaving.getInputStream().readAllBytes();
                }
                try (Socket returning = host.accept()) {
                    returning.getOutputStream().write(pages);
                }
                assertEquals(0, holder.waitFor());
            }
            if (Files.exists(record)) {
                deathsDuringHomecoming++;
                HomeProcess.restore(Holder.readRecord(record).pid(), Holder.readRecord(record), new Holder(record));
            }
        }
        shell.outputWriter().close();
        assertEquals("0 wrong, 0 missing", output.readLine(), () -> "seed " + SEED);
        assertEquals(0, shell.waitFor());
        assertTrue(deathsDuringHomecoming > 0, "the tracer never died during the homecoming");
    }

    /** A thread of the program sends the pages. When the peer disconnects, this call ends, but the tracer is dead. */
    @SecondTier
    @Test
    void programSurvivesDeathOfTracerDuringPageTransfer(@TempDir Path directory)
            throws IOException, InterruptedException {
        Process shell = startUntilInputEnds(compile(directory, "counting"));
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        Path record = directory.resolve("record");
        Await.until(
                "the program has filled its memory and started its threads",
                () -> ProcFs.threads(pid).size() > 1);
        try (StreamSocket peer = StreamSocket.listen(InetAddress.getLoopbackAddress(), 0)) {
            Process holder = startHolder(pid, record, Integer.toString(peer.port()));
            try (StreamSocket unreadConnection = peer.accept()) {
                awaitCall(pid, Nr.SENDMSG);
                holder.destroyForcibly().waitFor();
                for (int tid : ProcFs.threads(pid)) {
                    awaitState(tid, 'S');
                }
                unreadConnection.cut();
            }
        }
        awaitCall(pid, Nr.POLL);
        HomeProcess.restore(Holder.readRecord(record).pid(), Holder.readRecord(record), new Holder(record));
        shell.outputWriter().close();
        assertEquals("0 wrong", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    /** Waits until a thread sleeps in a system call. */
    static void awaitCall(int tid, int nr) {
        Await.until("thread " + tid + " sleeps in system call " + nr, () -> sleepsInCall(tid, nr));
    }

    /** Returns whether a thread sleeps in one of these system calls. */
    private static boolean sleepsInCall(int tid, int... calls) {
        String text = ProcFs.text(tid, "syscall").orElse("");
        return Arrays.stream(calls).anyMatch(nr -> text.startsWith(nr + " "));
    }

    private static long countSleepingThreads(int pid, int... calls) {
        return ProcFs.threads(pid).stream()
                .filter(tid -> sleepsInCall(tid, calls))
                .count();
    }

    /** Starts a program that runs until its input ends. The first line of its output is its pid. */
    private static Process startUntilInputEnds(Path program) throws IOException {
        String command = "sh -c 'echo $$; exec \"$0\"' " + program; // prints the pid before the program's own output
        return new ProcessBuilder("sh", "-c", "exec 3<&0; " + command + " <&3 & wait $!")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** The kernel repeats some waits with restart_syscall(2). The image must contain the program's own call instead. */
    @Test
    void interruptedWaitIsCapturedAsOriginalCall(@TempDir Path directory) throws IOException, InterruptedException {
        Process shell = startUntilInputEnds(compile(directory, "resting"));
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        int[] waits = {Nr.FUTEX, Nr.CLOCK_NANOSLEEP, Nr.POLL};
        Await.until("all threads rest", () -> countSleepingThreads(pid, waits) == RESTING_THREADS);
        Signals.send(pid, SIGSTOP);
        awaitState(pid, 'T');
        Signals.send(pid, SIGCONT);
        Thread.sleep(MOVE_INTERVAL_MILLIS);
        InMemoryCrashRecord record = new InMemoryCrashRecord();
        HomeProcess frozen = HomeProcess.freeze(pid);
        ProcessImage image = frozen.capture(record);
        frozen.thaw(image, record);
        List<Long> calls = image.threads().stream()
                .filter(t -> t.tid() != pid)
                .map(t -> t.registers().origRax())
                .toList();
        assertFalse(calls.contains((long) Nr.RESTART_SYSCALL), calls::toString);
        for (int nr : waits) {
            assertTrue(calls.contains((long) nr), calls + " has no " + nr);
        }
        shell.outputWriter().close();
        assertEquals("0 wrong", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    /** The timeout is shortened only if the kernel reports how long a thread has slept. */
    @Test
    void interruptedPollContinuesWithRemainingTimeout() throws IOException, InterruptedException {
        String command = "exec /usr/bin/python3 -c 'import select; select.poll().poll(" + POLL_TIMEOUT_MILLIS + ")'";
        Process shell = new ProcessBuilder("sh", "-c", "sh -c \"$0\" & echo $!; wait $!", command).start();
        int pid = Integer.parseInt(shell.inputReader().readLine());
        awaitCall(pid, Nr.POLL);
        boolean hasSleepTimes = Files.exists(Path.of("/proc/self/sched"));
        // The scheduler does not count the time that a hypervisor takes. Its clock may also be read a little too late,
        // so the program waits twice as long as the assertion needs.
        Await.until(
                "the program has waited", () -> !hasSleepTimes || waitedMillis(pid) >= 2 * TIME_BEFORE_FREEZE_MILLIS);
        InMemoryCrashRecord record = new InMemoryCrashRecord();
        HomeProcess frozen = HomeProcess.freeze(pid);
        ProcessImage image = frozen.capture(record);
        frozen.thaw(image, record);
        long remainingMillis = image.threads().getFirst().registers().argument(2);
        long maxMillis = hasSleepTimes ? POLL_TIMEOUT_MILLIS - TIME_BEFORE_FREEZE_MILLIS : POLL_TIMEOUT_MILLIS;
        assertTrue(
                remainingMillis <= maxMillis && remainingMillis > POLL_TIMEOUT_MILLIS / 2,
                () -> "remaining timeout: " + remainingMillis + " ms, expected at most " + maxMillis);
        Signals.send(pid, SIGKILL);
        assertEquals(128 + SIGKILL, shell.waitFor());
    }

    /** Returns how long the first thread of a process has been waiting, according to the scheduler. */
    private static long waitedMillis(int pid) {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(POLL_TIMEOUT_MILLIS);
        return TimeUnit.NANOSECONDS.toMillis(SleepTimes.of(pid).waitedNanos(pid, timeoutNanos));
    }

    private static void awaitState(int tid, char state) {
        Await.until(
                "thread " + tid + " is in state " + state,
                () -> ProcFs.state(tid).orElse('X') == state);
    }

    /**
     * When a tracer stops a thread, the kernel ends some waits with EINTR. It ends a write with the number of bytes
     * written so far.
     */
    @ParameterizedTest
    @ValueSource(strings = {"waiting", "blocked"})
    void interruptedCallContinuesAfterCancelledMove(String name, @TempDir Path directory)
            throws IOException, InterruptedException {
        // The program takes 2 s. It is repeated, so that it cannot end before the last move.
        copySource(directory, name);
        String source = "#define main run\n#include \"" + name + ".c\"\n#undef main\n" + REPETITION;
        Files.writeString(directory.resolve("repeated.c"), source);
        Process shell = startUntilInputEnds(build(directory, "repeated"));
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        InMemoryCrashRecord record = new InMemoryCrashRecord();
        for (int i = 0; i < CANCELLED_MOVES; i++) {
            Thread.sleep(MOVE_INTERVAL_MILLIS);
            HomeProcess frozen = HomeProcess.freeze(pid);
            if (i % 2 == 0) {
                frozen.detach(record);
            } else {
                frozen.thaw(frozen.capture(record), record);
            }
        }
        shell.outputWriter().close();
        assertEquals(Set.of("0 wrong"), output.lines().collect(Collectors.toSet()));
        assertEquals(0, shell.waitFor());
    }

    /**
     * The program may not map more memory, so the memory that a move needs cannot be created. The program continues and
     * misses no signal.
     */
    @Test
    @Timeout(180)
    void programAtMemoryLimitContinuesAfterFailedMove(@TempDir Path directory) throws Exception {
        Process shell = startUntilInputEnds(compile(directory, "atlimit"));
        BufferedReader output = shell.inputReader();
        int pid = Integer.parseInt(output.readLine());
        assertEquals("ready", output.readLine());
        shell.outputWriter().write("x");
        shell.outputWriter().flush();
        assertEquals('x', output.read()); // the limit is in force now
        InMemoryCrashRecord record = new InMemoryCrashRecord();
        Thread sender = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < SIGNALS; i++) {
                Signals.send(pid, FIRST_REAL_TIME_SIGNAL);
                LockSupport.parkNanos(SIGNAL_INTERVAL_NANOS);
            }
        });
        int failedMoves = 0;
        while (failedMoves < CANCELLED_MOVES || sender.isAlive()) {
            HomeProcess frozen = HomeProcess.freeze(pid);
            assertThrows(KernelException.class, () -> frozen.capture(record));
            frozen.detach(record);
            assertNull(record.undo.get(), "the crash record is not cleared");
            failedMoves++;
        }
        shell.outputWriter().write("x");
        shell.outputWriter().close();
        assertEquals("x" + SIGNALS + " signals", output.readLine());
        assertEquals(0, shell.waitFor());
    }

    private static Process startHolder(int pid, Path record, String... moreArguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                Integer.toString(pid),
                record.toString()));
        command.addAll(List.of(moreArguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static Path compile(Path directory, String name) throws IOException, InterruptedException {
        copySource(directory, name);
        return build(directory, name);
    }

    private static void copySource(Path directory, String name) throws IOException {
        try (InputStream in = HomeProcessTest.class.getResourceAsStream("/programs/" + name + ".c")) {
            Files.copy(Objects.requireNonNull(in), directory.resolve(name + ".c"));
        }
    }

    private static Path build(Path directory, String name) throws IOException, InterruptedException {
        Path source = directory.resolve(name + ".c");
        Path program = directory.resolve(name);
        Process gcc = new ProcessBuilder(
                        "gcc", "-O2", "-Wall", "-Werror", "-pthread", "-o", program.toString(), source.toString())
                .inheritIO()
                .start();
        assertEquals(0, gcc.waitFor());
        return program;
    }

    /** Attaching to an ending thread fails with the same errno as attaching to a thread that a debugger traces. */
    @Test
    void processWithEndingThreadsCanBeFrozen() throws IOException, InterruptedException {
        String script = "import os, threading\nprint(os.getpid(), flush=True)\nwhile True:\n"
                + " ts = [threading.Thread(target=int) for _ in range(8)]\n [t.start() for t in ts]";
        Process shell = new ProcessBuilder("sh", "-c", "/usr/bin/python3 -c \"$0\" & wait $!", script).start();
        int pid = Integer.parseInt(shell.inputReader().readLine());
        try {
            for (int i = 0; i < FREEZES; i++) {
                HomeProcess.freeze(pid).close();
            }
            assertTrue(ProcFs.state(pid).isPresent(), "the process has ended");
        } finally {
            Signals.send(pid, SIGKILL);
            shell.waitFor();
        }
    }
}
