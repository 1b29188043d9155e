package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves programs whose memory is copied while they run. The program {@code pages} verifies each of its pages. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.move")
@Tag("runtime.precopy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LiveMoveTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PAGES = "pages 64 2000 400";
    private static final String PAGES_JOB = "pages 32 2000 400 3";

    /** With this limit, a round of {@link #PAGES} takes seconds. */
    private static final int SLOW_MEGABYTES_PER_SECOND = 10;

    /** A slow copy of this memory outlasts the start of a command on a busy machine. */
    private static final String MANY_PAGES = "pages 192 2000 400";

    private final Lab lab;
    private final LabNode home;

    LiveMoveTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    @BeforeAll
    void compile() throws IOException {
        Programs.compile(home, "pages");
        Programs.compile(home, "writer");
    }

    @AfterEach
    void removeLimit() {
        limit(0);
    }

    private void limit(int megabytesPerSecond) {
        lab.fulcrum("n1", "policy", "megabytesPerSecond=" + megabytesPerSecond).requireSuccess();
        for (String node : SharedLab.NODES) {
            Waits.until(
                    node + " knows the limit",
                    TIMEOUT,
                    () -> LabNode.of(lab, node)
                            .snapshot()
                            .getAsJsonObject("policy")
                            .getAsJsonObject("settings")
                            .toString()
                            .contains("\"megabytesPerSecond\":\"" + megabytesPerSecond + "\""));
        }
    }

    /** A program on n1 that runs until its input ends. */
    private final class Program implements AutoCloseable {
        private final Process process;
        private final int pid;

        Program(String command, int minMebibytes) throws IOException {
            process = lab.startCommand(
                    "n1",
                    "sh",
                    "-c",
                    "cd /; echo $$; exec fulcrum-run --no-auto -- "
                            + (command.startsWith("/") ? command : Programs.path(command)));
            pid = Integer.parseInt(process.inputReader().readLine());
            Waits.until("the program has its memory", TIMEOUT, () -> kibibytes("VmRSS:") > minMebibytes << 10);
        }

        String text(String name) {
            return KernelFiles.read(home.file("/proc/" + pid + "/" + name));
        }

        long kibibytes(String key) {
            return KernelText.field(text("status"), key).orElse(0);
        }

        /** Returns the latest move. */
        JsonObject activity() {
            return home.snapshot().getAsJsonArray("activities").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(move -> move.get("process").getAsString().equals("n1:" + pid))
                    .max(Comparator.comparingLong(move -> move.get("id").getAsLong()))
                    .orElseGet(JsonObject::new);
        }

        void moveTo(String... words) {
            lab.exec("n1", TIMEOUT, migrate(words)).requireSuccess();
            assertTrue(activity().get("round").getAsInt() > 0, () -> activity().toString());
        }

        /** The move of a job is listed only while it lasts, so it begins slowly. */
        void moveJob(int megabytesPerSecond) {
            limit(SLOW_MEGABYTES_PER_SECOND);
            Process move = startMove(1, "--job", "n2");
            limit(megabytesPerSecond);
            Lab.awaitResult(move, TIMEOUT).requireSuccess();
        }

        private String[] migrate(String... words) {
            return Stream.concat(
                            Stream.of("env", "--default-signal", "fulcrum", "migrate", Integer.toString(pid)),
                            Stream.of(words))
                    .toArray(String[]::new);
        }

        /** Returns the command of a move that has reached a round. */
        Process startMove(int round, String... words) {
            Process command = lab.startCommand("n1", migrate(words));
            Waits.until(
                    "round " + round + " has begun",
                    TIMEOUT,
                    () -> {
                        JsonObject move = activity();
                        return move.has("round")
                                && move.get("round").getAsInt() >= round
                                && !move.get("phase").getAsString().equals("DONE");
                    },
                    this::activity);
            return command;
        }

        void assertLeftAlone() {
            Waits.until(
                    "no write protection or tracer is left",
                    TIMEOUT,
                    () -> !text("smaps").contains(" uw") && text("status").contains("TracerPid:\t0"));
            for (String node : List.of("n2", "n3")) {
                Supplier<String> helpers = () -> lab.exec(node, "pgrep", "-l", "^fulcrum-(vessel|keeper|agent)|pages")
                        .text();
                Waits.until(
                        node + " has no helper", TIMEOUT, () -> helpers.get().isEmpty(), helpers::get);
            }
        }

        void assertEndsWith(String output) throws IOException {
            process.getOutputStream().close();
            assertEquals(List.of(output), process.inputReader().lines().toList());
            assertEquals(0, process.onExit().join().exitValue());
        }

        void assertPagesAreRight() throws IOException {
            assertEndsWith("all pages are right");
        }

        @Override
        public void close() {
            if (process.isAlive()) {
                lab.exec("n1", "kill", "-9", Integer.toString(pid));
            }
        }
    }

    @Test
    void everyKindOfMoveKeepsAllWritesAndFreesTheSource() throws IOException {
        try (Program program = new Program(PAGES, 32)) {
            program.moveTo("n2");
            Waits.until("the deputy is empty", TIMEOUT, () -> program.kibibytes("RssAnon:") < 4 << 10);
            program.moveTo("n3");
            program.moveTo("home");
            program.assertLeftAlone();
            program.assertPagesAreRight();
        }
    }

    @Test
    void jobKeepsPrivateAndSharedMemory() throws IOException {
        try (Program program = new Program(PAGES_JOB, 16)) {
            program.moveJob(0);
            program.assertPagesAreRight();
        }
    }

    @SecondTier
    @Test
    void sharedMemoryKeepsWritesThatNoPageTableShows() throws IOException {
        Files.writeString(home.file("/tmp/hidden.py"), """
        import mmap, os, select, struct
        size = 48 << 20
        fd = os.memfd_create("data")
        os.ftruncate(fd, size)
        memory = mmap.mmap(fd, size)
        memory.write(b"x" * size)
        places = lambda step: (step * 69632 % size, (step * 69632 + 4096) % size)
        step = 0
        while not select.select([0], [], [], 0.02)[0] and step < 600:
            step += 1
            by_call, by_child = places(step)
            os.pwrite(fd, struct.pack("q", step), by_call)
            if os.fork() == 0:
                struct.pack_into("q", memory, by_child, step)
                os._exit(0)
            os.wait()
        os.read(0, 1)
        print(all(struct.unpack_from("q", memory, at)[0] == i for i in range(1, step + 1) for at in places(i)))
        """);
        try (Program program = new Program("/usr/bin/python3 /tmp/hidden.py", 48)) {
            program.moveJob(4 * SLOW_MEGABYTES_PER_SECOND);
            program.assertEndsWith("True");
        }
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({"n1, n2", "n2, n3", "n2, n1", "n1, n2 --job"})
    void cancelledMoveLeavesProgramWhereItWas(String from, String order) throws IOException {
        try (Program program = new Program(MANY_PAGES, 128)) {
            if (!from.equals("n1")) {
                program.moveTo(from);
            }
            limit(SLOW_MEGABYTES_PER_SECOND);
            Process move = program.startMove(1, order.split(" ", -1));
            lab.fulcrum("n3", "cancel", "n1:" + program.pid).requireSuccess();
            assertEquals(1, Lab.awaitResult(move, TIMEOUT).status());
            assertEquals(
                    from,
                    home.process("n1", program.pid).orElseThrow().get("node").getAsString());
            limit(0);
            if (!from.equals("n1")) {
                program.moveTo("home");
            }
            program.assertLeftAlone();
            program.assertPagesAreRight();
        }
    }

    @SecondTier
    @Test
    void interruptedCommandCancelsItsMove() throws IOException {
        limit(SLOW_MEGABYTES_PER_SECOND);
        try (Program program = new Program(MANY_PAGES, 128)) {
            Process move = program.startMove(1, "n2");
            lab.exec("n1", "pkill", "-INT", "-f", "jar migrate").requireSuccess();
            assertEquals(1, Lab.awaitResult(move, TIMEOUT).status());
            assertTrue(program.activity().toString().contains("has cancelled the move"));
            program.assertLeftAlone();
            program.assertPagesAreRight();
        }
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({
        "n1, 1, n1, n2",
        "n2, 1, n1, n2",
        "n1, 3, n1, n2",
        "n2, 3, n1, n2",
        "n1, 1, n1, n2 --job",
        "n2, 1, n1, n2 --job",
        "n1, 3, n1, n2 --job",
        "n1, 2, n3, n2",
        "n2, 2, n3, n2",
        "n1, 2, n3, n1"
    })
    void runtimeThatDiesInARoundLeavesOneProgram(String victim, int round, String from, String order)
            throws IOException {
        try (Program program = new Program(PAGES, 32)) {
            if (!from.equals("n1")) {
                program.moveTo(from);
            }
            limit(2 * SLOW_MEGABYTES_PER_SECOND);
            Process move = program.startMove(round, order.split(" ", -1));
            NodeRuntime runtime = new NodeRuntime(lab, victim);
            runtime.kill();
            runtime.awaitEnd();
            runtime.start(victim.equals("n1") ? "n2" : "n1", "n3");
            assertNotEquals(0, Lab.awaitResult(move, TIMEOUT).status());
            if (!from.equals("n1")) {
                limit(0);
                Waits.until(
                        "the program is at home",
                        TIMEOUT,
                        () -> lab.exec("n1", TIMEOUT, program.migrate("home")).status() == 0);
            }
            program.assertLeftAlone();
            program.assertPagesAreRight();
        }
    }

    @SecondTier
    @Test
    void writerThatOutrunsTheNetworkIsSlowedDownAndMoves() throws IOException {
        limit(4 * SLOW_MEGABYTES_PER_SECOND);
        try (Program program = new Program("writer 32 400", 32)) {
            program.moveTo("n2", "--pause", "100ms");
            assertTrue(
                    program.activity().get("runPercent").getAsInt() < 100,
                    () -> program.activity().toString());
            program.assertEndsWith("ready");
        }
    }

    @SecondTier
    @Test
    void programForksAndExecutesDuringTheCopy() throws IOException {
        Files.writeString(home.file("/tmp/forks.py"), """
        import os
        data = b"x" * (64 << 20)
        os.read(0, 1)
        os.system("echo forked")
        os.execv("/bin/sh", ["sh", "-c", "echo executed; cat; echo ended"])
        """);
        limit(SLOW_MEGABYTES_PER_SECOND);
        try (Program program = new Program("/usr/bin/python3 /tmp/forks.py", 64)) {
            Process move = program.startMove(1, "n2");
            program.process.getOutputStream().write(0);
            program.process.getOutputStream().flush();
            assertEquals("forked", program.process.inputReader().readLine());
            assertEquals("executed", program.process.inputReader().readLine());
            Lab.CommandResult unusedResult = Lab.awaitResult(move, TIMEOUT);
            program.assertEndsWith("ended");
        }
    }

    /** On a host, one such write has hundreds of parts. So it outlasts the rounds, and the freeze interrupts it. */
    @SecondTier
    @Test
    void longWriteReturnsItsWholeLength() throws IOException {
        Files.writeString(home.file("/tmp/writes.py"), """
        import mmap, os, select
        data = b"x" * (32 << 20)
        zeros = mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE, mmap.PROT_READ)
        null = os.open("/dev/null", os.O_WRONLY)
        lengths = {os.write(null, zeros)}
        while not select.select([0], [], [], 0)[0]:
            lengths.add(os.write(null, zeros))
        print(lengths)
        """);
        try (Program program = new Program("/usr/bin/python3 /tmp/writes.py", 32)) {
            for (int move = 0; move < 60; move++) {
                JsonObject answer = home.migrate(program.pid, move % 2 == 0 ? "n2" : "n3", Duration.ofMillis(20));
                assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
            }
            program.assertEndsWith("{" + (1 << 30) + "}");
        }
    }

    /** With a mapping at 0x10000000000, the scratch region also gets another address than expected. */
    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"0x20000000000", "0x10000000000"})
    void bodyGetsTheThreadsAndFilesThatTheProgramHasAtTheFreeze(String address) throws IOException {
        Files.writeString(home.file("/tmp/changes.py"), """
        import ctypes, os, sys, threading
        mmap = ctypes.CDLL(None).mmap
        mmap.argtypes = [ctypes.c_long] * 6
        def show(path, at):
            with open(path, "rb") as file:
                mmap(at, 8192, 1, 0x12, file.fileno(), 0)
                return lambda: ctypes.string_at(at, 8192) == open(path, "rb").read(8192)
        def start(count):
            end = threading.Event()
            threads = [threading.Thread(target=end.wait) for _ in range(count)]
            [thread.start() for thread in threads]
            return lambda: (end.set(), [thread.join() for thread in threads])
        show("/bin/ls", 0x30000000000), show("/bin/cat", 0x30000010000)
        stop_old = start(8)
        data = b"x" * (32 << 20)
        os.read(0, 1)
        stop_old()
        stop_new = start(3)
        checks = [show("/bin/cat", 0x30000000000), show("/bin/ls", int(sys.argv[1], 16))]
        print("changed", flush=True)
        os.read(0, 1)
        stop_new()
        print(all(check() for check in checks))
        """);
        limit(SLOW_MEGABYTES_PER_SECOND);
        try (Program program = new Program("/usr/bin/python3 /tmp/changes.py " + address, 32)) {
            Process move = program.startMove(1, "n2");
            // From the pause on, the body also has a thread of the runtime.
            assertEquals(1 + 8, threadsOfBodyOn("n2"));
            program.process.getOutputStream().write(0);
            program.process.getOutputStream().flush();
            assertEquals("changed", program.process.inputReader().readLine());
            Lab.awaitResult(move, TIMEOUT).requireSuccess();
            assertEquals(1 + 3 + 1, threadsOfBodyOn("n2"));
            program.assertEndsWith("True");
        }
    }

    private int threadsOfBodyOn(String node) {
        String script = "ls /proc/$(grep -l '^30000000000-' /proc/[0-9]*/maps | cut -d/ -f3)/task | wc -l";
        return Integer.parseInt(lab.exec(node, "sh", "-c", script).text().strip());
    }

    @Test
    void smallProgramHasRoundsOnlyIfItsPauseNeedsThem() throws IOException {
        try (Program program = new Program("writer 16 1", 16)) {
            for (String node : List.of("n2", "home")) {
                lab.fulcrum("n1", "migrate", Integer.toString(program.pid), node)
                        .requireSuccess();
                assertEquals(0, program.activity().get("round").getAsInt());
            }
            program.moveTo("n2", "--pause", "100ms");
        }
    }
}
