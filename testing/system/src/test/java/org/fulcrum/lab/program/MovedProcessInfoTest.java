package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.HeldMove;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what a program can see of its own process after moves: processor time, timeouts, files in /proc/self, signals
 * and limits.
 */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.linux")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedProcessInfoTest {
    /** Option with which gcc links a program with musl. */
    private static final String MUSL = "-specs=/usr/lib/x86_64-linux-musl/musl-gcc.specs";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Lab lab;
    private final LabNode home;

    MovedProcessInfoTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    /** The program uses 3 of its 4 s on n2. It then comes home twice, and reaches its limit on the last node. */
    @SecondTier
    @ParameterizedTest
    @CsvSource({"n3, -pie", "n1, -pie", "n1, -static", "n1, -pie " + MUSL, "n1, -static " + MUSL})
    void processorTimeIncludesTheTimeOnAllNodes(String lastNode, String linking) throws IOException {
        Programs.compile(home, "spends", linking.split(" "));
        String name = "spending-" + lastNode + linking.replaceAll("\\W+", "-");
        ProgramRun run = new ProgramRun(lab, home, name, "$START ../spends limit", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        for (int part = 1; part <= 2; part++) {
            String directory = Programs.DIRECTORY + "/" + name + "/";
            String usedFile = directory + "used-" + part;
            Waits.until(usedFile, TIMEOUT, () -> Files.exists(home.file(usedFile)));
            for (String node : part == 1 ? List.of("n2") : List.of("n1", "n2", "n1", "n2", lastNode)) {
                move(pid, node);
            }
            Files.createFile(home.file(directory + "moved-" + part));
        }
        String output = run.finish().output();
        assertTrue(output.endsWith(": 0 went back\n"), output);
    }

    /** If the timeout started again with the last move, the wait would take more than 7 s. */
    @SecondTier
    @Test
    void socketTimeoutIsNotRestartedByMoves() throws Exception {
        Programs.compile(home, "receives");
        ProgramRun run = new ProgramRun(lab, home, "receiving", "$START ../receives", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        String waitingFile = Programs.DIRECTORY + "/receiving/waits";
        Waits.until(waitingFile, TIMEOUT, () -> Files.exists(home.file(waitingFile)));
        long waitStart = System.nanoTime();
        move(pid, "n2");
        move(pid, "n1");
        Thread.sleep(Duration.ofSeconds(2).minusNanos(System.nanoTime() - waitStart));
        move(pid, "n3");
        String output = run.finish().output();
        assertTrue(output.endsWith(": right\nright\n"), output);
    }

    @SecondTier
    @Test
    void openFilesOfProcSelfStayCorrectAfterMoves() throws Exception {
        Programs.compile(home, "figures");
        ProgramRun run = new ProgramRun(lab, home, "figured", "$START ../figures", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        String directory = Programs.DIRECTORY + "/figured/";
        Waits.until("the program has opened its files", TIMEOUT, () -> Files.exists(home.file(directory + "opened")));
        for (String node : new String[] {"n2", "n3"}) {
            move(pid, node);
            Thread.sleep(Duration.ofSeconds(1));
            assertEquals(node, home.process("n1", pid).orElseThrow().get("node").getAsString());
        }
        Files.createFile(home.file(directory + "over"));
        String output = run.finish().output();
        assertTrue(output.endsWith(": 0 wrong\n"), output);
    }

    /**
     * The signal is sent with tgkill(2) on the home node. The thread exists in the home node's kernel, but the program
     * and its signal handler run on another node.
     */
    @Test
    void signalForOneThreadReachesThatThread() throws Exception {
        Programs.compile(home, "addressed");
        ProgramRun run = new ProgramRun(lab, home, "addressing", "$START ../addressed", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        Path threadFile = home.file(Programs.DIRECTORY + "/addressing/thread");
        Waits.until("the thread waits for the signal", TIMEOUT, () -> Files.exists(threadFile));
        move(pid, "n2");
        String send = "import ctypes; ctypes.CDLL(None).syscall(234, %d, %s, 10)"
                .formatted(pid, Files.readString(threadFile));
        assertEquals(0, lab.exec("n1", "python3", "-c", send).status());
        String output = run.finish().output();
        assertTrue(output.endsWith(": the thread has it\n"), output);
    }

    /** The runtime itself causes traps in the program, and the kernel resets an ignored SIGTRAP at each trap. */
    @Test
    void ignoredTrapSignalStaysIgnored() throws Exception {
        SelfMovingScript.run(lab, """
                signal.signal(signal.SIGTRAP, signal.SIG_IGN)
                for node in "n2", "n3", "n1", "n2":
                    move(node)
                    os.kill(os.getpid(), signal.SIGTRAP)
                """);
    }

    @Test
    void pendingTrapSignalDoesNotDisturbAMove() throws Exception {
        SelfMovingScript.run(lab, """
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTRAP, signal.SIGSEGV])
                for node in "n2", "n3", "n1", "n2", "n1":
                    for number in signal.SIGTRAP, signal.SIGSEGV:
                        os.kill(os.getpid(), number)
                        signal.raise_signal(number)
                    move(node)
                    assert signal.SIGSEGV in signal.sigpending()
                """);
    }

    /** The clocks of a body start from values that the home node has read before the move was delayed. */
    @SecondTier
    @Test
    void clocksDoNotGoBackIfTheHostGetsThemLate() throws Exception {
        Programs.compile(home, "clocks");
        ProgramRun run = new ProgramRun(lab, home, "late-clocks", "$UNTIL | $START ../clocks", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        HeldMove move = new HeldMove(lab, pid, "n2", FaultPoint.DEPART_CONNECTED);
        Thread.sleep(Duration.ofSeconds(1));
        move.finish();
        String output = run.finish().output();
        assertTrue(output.endsWith("wrong: 0 steps back, 0 jumps of the raw clock\n"), output);
    }

    /** After a move has begun, the program still runs at home for some time, and its limits can change. */
    @Test
    void nicenessAndLimitsChangedDuringAMoveAreKept() throws Exception {
        String source = "import os, time; print(os.getpid(), flush=True); time.sleep(600)";
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", source);
        int pid = Integer.parseInt(program.inputReader().readLine());
        HeldMove move = new HeldMove(lab, pid, "n2", FaultPoint.DEPART_PREPARED);
        lab.exec("n1", "renice", "-n", "5", "-p", Integer.toString(pid)).requireSuccess();
        lab.exec("n1", "prlimit", "--core=4096", "--pid", Integer.toString(pid)).requireSuccess();
        move.finish();
        String readLimits =
                "pid=$(pgrep -x python3) && ps -o ni= -p $pid && prlimit --core --noheadings -o SOFT --pid $pid";
        List<String> limitsOnN2 = lab.exec("n2", "sh", "-c", readLimits)
                .requireSuccess()
                .lines()
                .map(String::strip)
                .toList();
        assertEquals(List.of("5", "4096"), limitsOnN2);
        move(pid, "n1");
        assertEquals(
                "5",
                lab.exec("n1", "ps", "-o", "ni=", "-p", Integer.toString(pid))
                        .requireSuccess()
                        .strip());
        lab.exec("n1", "kill", Integer.toString(pid)).requireSuccess();
        assertTrue(program.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    /** Only root may use a real-time policy. If the machine refuses it even to root, it must do so on every node. */
    @Test
    void rootSetsARealTimePolicyWhileAway() throws Exception {
        String source = """
                import os, sys
                print(os.getpid(), flush=True)
                sys.stdin.read()
                try:
                    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
                except PermissionError:
                    pass
                print(os.sched_getscheduler(0))
                """;
        String unmoved = lab.exec("n1", "sh", "-c", "/usr/bin/python3 -c \"$0\" </dev/null | tail -n 1", source)
                .requireSuccess()
                .strip();
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", source);
        move(Integer.parseInt(program.inputReader().readLine()), "n2");
        program.getOutputStream().close();
        assertEquals(unmoved, program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    @Test
    void nicenessThatAnotherThreadSetsWhileAwayIsKept() throws Exception {
        String source = """
                import os, sys, threading, time
                thread = threading.Thread(target=time.sleep, args=[600], daemon=True)
                thread.start()
                print(os.getpid(), flush=True)
                sys.stdin.readline()
                os.setpriority(os.PRIO_PROCESS, thread.native_id, 7)
                print("set", flush=True)
                sys.stdin.read()
                print(os.getpriority(os.PRIO_PROCESS, thread.native_id))
                """;
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", source);
        int pid = Integer.parseInt(program.inputReader().readLine());
        move(pid, "n2");
        assertEquals("set", ask(program, '\n'));
        move(pid, "n1");
        program.getOutputStream().close();
        assertEquals("7", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    @Test
    void protectionKeysAreKept() throws Exception {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(home, "keyed"));
        int pid = Integer.parseInt(program.inputReader().readLine());
        for (String node : List.of("n2", "n3", "n1", "n2", "n1")) {
            move(pid, node);
            assertEquals("0 errors", ask(program, '\n'), node);
        }
        program.getOutputStream().close();
        assertEquals(0, program.waitFor());
    }

    /** Covers timers that count processor time, locked memory and affinity. */
    @SecondTier
    @Test
    void settingsStayOnAndOffWhereverTheyWereChanged() throws Exception {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(home, "settings"));
        int pid = Integer.parseInt(program.inputReader().readLine());
        String off = ask(program, '?');
        String on = "profiling 1, virtual 1, locked 1, future 1, processors 1";
        assertTrue(off.startsWith("profiling 0, virtual 0, locked 0, future 0"), off);
        String expected = off;
        for (String step : List.of("on", "n2", "n3", "n1", "n2", "off", "n3", "n1", "n2", "on", "n1")) {
            if (step.startsWith("n")) {
                move(pid, step);
                assertEquals(expected, ask(program, '?'), step);
                assertEquals(
                        step, home.process("n1", pid).orElseThrow().get("node").getAsString());
            } else {
                expected = step.equals("on") ? on : off;
                assertEquals(expected, ask(program, step.equals("on") ? '1' : '0'));
            }
        }
        program.getOutputStream().close();
        assertEquals(0, program.waitFor());
    }

    /** A host whose runtime may not raise limits cannot lock root's new mappings, and passes the setting on. */
    @Test
    void lockingOfNewMappingsByRootLastsUntilItIsEnded() throws Exception {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(home, "settings"), "root");
        int pid = Integer.parseInt(program.inputReader().readLine());
        String off = ask(program, '?');
        String on = ask(program, '1');
        assertTrue(on.contains("future 1"), on);
        move(pid, "n2");
        move(pid, "n1");
        assertEquals(on, ask(program, '?'));
        move(pid, "n2");
        assertEquals(off, ask(program, '0'));
        move(pid, "n1");
        assertEquals(off, ask(program, '?'));
        program.getOutputStream().close();
        assertEquals(0, program.waitFor());
    }

    /** Kernels before 6.3 lack PR_SET_MDWE. There the program has no restriction, and must move. */
    @Test
    void programThatForbidsNewCodeStaysWithTheReason() throws Exception {
        String source = """
                import ctypes, os, sys
                restricted = ctypes.CDLL(None).prctl(65, 1, 0, 0, 0) == 0
                print(os.getpid(), restricted, sep="\\n", flush=True)
                sys.stdin.read()
                """;
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", source);
        int pid = Integer.parseInt(program.inputReader().readLine());
        boolean restricted = Boolean.parseBoolean(program.inputReader().readLine());
        String answer = home.migrate(pid, "n2").toString();
        assertTrue(answer.contains(restricted ? "PR_SET_MDWE" : "moved from n1 to n2"), answer);
        program.getOutputStream().close();
        assertEquals(0, program.waitFor());
    }

    /** Sends a character to a program, and returns the line that it answers. */
    private static String ask(Process program, char command) throws IOException {
        program.outputWriter().append(command).flush();
        return String.valueOf(program.inputReader().readLine());
    }

    private void move(int pid, String node) {
        JsonObject result = home.migrate(pid, node).getAsJsonObject("result");
        assertEquals("moved", result.get("outcome").getAsString(), result::toString);
    }
}
