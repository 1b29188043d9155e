package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests nodes that pretend to have older kernels. Nodes n1 and n2 act like Linux 6.1, and n2 also has another vdso.
 * Node n3 acts like Linux 5.14. To move programs to a real other kernel, use {@code ./fulcrum lab chaos --vm}.
 */
@Tag("lab")
@Tag("runtime.platform")
@Tag("runtime.linux")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KernelsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** CPU time after which a program has loaded its libraries, in ticks of 10 ms. */
    private static final long LOADED_TICKS = 5;

    private static final String HANDLER_IN_VDSO = "would return into the vdso of another kernel";

    private final Lab lab = Lab.up(
            "t-kernels",
            3,
            Map.of(),
            List.of(
                    "n1: kernel.hide=pagemap-scan sync-wake-up timer-numbers mseal free-locked",
                    "n2: kernel.hide=pagemap-scan sync-wake-up vdso timer-numbers mseal listener-end",
                    "n3: kernel.hide=pagemap-scan sync-wake-up wait-killable write-tracking"));
    private final LabNode home = LabNode.of(lab, "n1");

    @BeforeAll
    void compile() throws IOException {
        for (String name : programs()) {
            Programs.compile(home, name);
        }
        Programs.compile(home, "vdso-handler", "-static");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    static List<String> programs() {
        return TestRun.quickOrFull(List.of("reserve"), List.of("reserve", "owners", "threads"));
    }

    @ParameterizedTest
    @MethodSource("programs")
    void programsMoveBetweenDifferentKernels(String name) {
        String script = "$UNTIL | $START ../" + name;
        ProgramRun.Outcome expected =
                new ProgramRun(lab, home, name + "-alone", script, ProgramRun.Start.UNMANAGED).finish();
        ProgramRun run = new ProgramRun(lab, home, name + "-moved", script, ProgramRun.Start.ADOPT);
        int pid = run.pid(TIMEOUT);
        // A program that moves while it loads its libraries returns home. The move home would then be refused.
        Waits.until("the program is loaded", TIMEOUT, () -> cpuTicks(pid) >= LOADED_TICKS);
        for (String node : List.of("n2", "n3", "home", "n3")) {
            JsonObject moved = migrateOutsideOfHandlers(pid, node);
            assertTrue(moved.get("ok").getAsBoolean(), () -> node + ": " + moved);
        }
        ProgramRun.Outcome actual = run.finish();
        assertEquals("", actual.differenceFrom(expected).orElse(""));
    }

    private JsonObject migrateOutsideOfHandlers(int pid, String node) {
        JsonObject answer = home.migrate(pid, node);
        for (int i = 0; i < 10 && answer.toString().contains(HANDLER_IN_VDSO); i++) {
            answer = home.migrate(pid, node);
        }
        return answer;
    }

    private long cpuTicks(int pid) {
        String stat = KernelFiles.read(home.file("/proc/" + pid + "/stat"));
        return ProcStat.parse(stat).map(ProcStat::cpuTicks).orElse(0L);
    }

    /** A run of {@code vdso-handler.c}. */
    private final class ClockReader implements AutoCloseable {
        private final Process process;
        private final int pid;

        ClockReader(String argument) throws IOException {
            process = lab.startCommand(
                    "n1",
                    "sh",
                    "-c",
                    "exec fulcrum run --no-auto -- " + Programs.path("vdso-handler") + " " + argument);
            pid = Integer.parseInt(process.inputReader().readLine());
        }

        String ask(String command) throws IOException {
            process.outputWriter().append(command).flush();
            return process.inputReader().readLine();
        }

        /** Returns false after a rollback because of a handler. */
        boolean movesTo(String node) {
            JsonObject answer = home.migrate(pid, node);
            boolean hasMoved = answer.get("ok").getAsBoolean();
            assertTrue(hasMoved || answer.toString().contains(HANDLER_IN_VDSO), answer::toString);
            return hasMoved;
        }

        void assertReturns() throws IOException {
            process.outputWriter().close();
            assertEquals("returned", process.inputReader().readLine());
        }

        @Override
        public void close() {
            process.destroy();
        }
    }

    @Test
    void handlerThatHasInterruptedTheVdsoMovesOnlyToTheSameVdso() throws IOException {
        try (ClockReader program = new ClockReader("")) {
            assertEquals("in handler", program.ask("w"));
            assertFalse(program.movesTo("n2"));
            assertTrue(program.movesTo("n3"));
            assertFalse(program.movesTo("n2"));
            program.assertReturns();
        }
    }

    @SecondTier
    @Test
    void handlerThatHasInterruptedTheVdsoOfAHostStaysThere() throws IOException {
        try (ClockReader program = new ClockReader("")) {
            assertTrue(program.movesTo("n2"));
            assertEquals("in handler", program.ask("w"));
            assertFalse(program.movesTo("n3"));
            assertFalse(program.movesTo("home"));
            program.assertReturns();
        }
    }

    @SecondTier
    @Test
    void handlerThatNeedsTheHomeNodeGetsThere() throws IOException {
        try (ClockReader program = new ClockReader("")) {
            assertTrue(program.movesTo("n2"));
            assertEquals("replaced", program.ask("x"));
        }
    }

    /** The program spends about half of its time in such handlers. */
    @SecondTier
    @Test
    void shortHandlersEndBeforeAProgramLeavesHome() throws IOException {
        int rollbacks = 0;
        for (int i = 0; i < 12; i++) {
            try (ClockReader program = new ClockReader("computes")) {
                rollbacks += program.movesTo("n2") ? 0 : 1;
                program.assertReturns();
            }
        }
        assertTrue(rollbacks <= 2, rollbacks + " rollbacks");
    }

    @SecondTier
    @Test
    void explainNamesMissingFeaturesOfBothNodes() {
        ProgramRun run = new ProgramRun(lab, home, "explained", "$UNTIL | $START cat", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        String explanation =
                lab.fulcrum("n1", "explain", Integer.toString(pid), "n3").text();
        assertTrue(explanation.contains("note kernel: the kernel of n3 lacks wait-killable (Linux 5.19)"), explanation);
        assertTrue(explanation.contains("note kernel: the kernel of n1 lacks pagemap-scan (Linux 6.7)"), explanation);

        assertEquals(0, run.finish().status());
    }

    @SecondTier
    @Test
    void hostWithoutWriteTrackingFreezesTheProgramAndExplainSaysSo() {
        String script =
                "$UNTIL | $START /usr/bin/python3 -c 'data = b\"x\" * (32 << 20); print(len(open(0).read()) * 0)'";
        ProgramRun run = new ProgramRun(lab, home, "untracked", script, ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        Waits.until(
                "the program has its memory",
                TIMEOUT,
                () -> KernelText.field(KernelFiles.read(home.file("/proc/" + pid + "/status")), "RssAnon:")
                                .orElse(0)
                        > 32 << 10);
        assertTrue(home.migrate(pid, "n3").get("ok").getAsBoolean());

        String explanation =
                lab.fulcrum("n1", "explain", Integer.toString(pid), "n1").text();
        assertTrue(explanation.contains("note frozen-copy: n3 cannot copy this memory while"), explanation);
        assertTrue(home.migrate(pid, "home").get("ok").getAsBoolean());
        assertEquals(0, run.finish().status());
    }

    /** If the real kernel lacks mseal(2) too, the program has no seals, and must move. */
    @SecondTier
    @Test
    void programWithSealedMemoryDoesNotMoveToNodeWithoutMseal() throws IOException {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", "/usr/bin/python3", "-c", """
                import ctypes, mmap, os, sys
                page = mmap.mmap(-1, mmap.PAGESIZE, mmap.MAP_PRIVATE)
                address = ctypes.byref(ctypes.c_char.from_buffer(page))
                failed = ctypes.CDLL(None).syscall(462, address, ctypes.c_long(mmap.PAGESIZE), ctypes.c_long(0))
                print(os.getpid(), "unsealed" if failed else "sealed", flush=True)
                print(sys.stdin.readline(), end="", flush=True)
                """);
        try {
            String[] words = program.inputReader().readLine().split(" ", -1);
            boolean isSealed = words[1].equals("sealed");
            JsonObject answer = home.migrate(Integer.parseInt(words[0]), "n2");
            assertEquals(!isSealed, answer.get("ok").getAsBoolean(), answer::toString);
            assertEquals(isSealed, answer.toString().contains("the program has sealed memory"), answer::toString);
            program.outputWriter().append("still running\n").flush();
            assertEquals("still running", program.inputReader().readLine());
        } finally {
            program.destroy();
        }
    }

    @SecondTier
    @Test
    void nodeDoesNotStartWithoutARequiredKernelFeature() throws IOException {
        Files.writeString(home.file("/tmp/old.properties"), """
                node.name=old
                bind.address=127.0.0.1
                cluster.key=%s/n1/cluster.key
                cluster.port=0
                stream.port=0
                run.directory=/tmp/old
                kernel.hide=pidfd-getfd
                """.formatted(lab.stateDirectory()));
        Lab.CommandResult result = lab.exec("n1", TIMEOUT, "fulcrum", "node", "--config", "/tmp/old.properties");
        assertEquals(1, result.status());
        assertTrue(
                result.errors().contains("fulcrum: cannot start the node: this kernel lacks pidfd-getfd (Linux 5.6)"),
                result.errors());

        Lab.CommandResult check = lab.exec("n1", "fulcrum", "node", "--check", "--config", "/tmp/old.properties");
        assertEquals(78, check.status());
        assertTrue(check.text().contains("NO, the node cannot start:   pidfd-getfd"), check.text());
        assertTrue(check.text().contains("yes  pagemap-scan"), check.text());
    }
}
