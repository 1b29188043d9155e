package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Paper, section 4.5: a node has less memory than its programs need, and swap space on a disk. */
@SecondTier
@Tag("lab")
@Tag("runtime.core.balance")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@MeasuresLoad
class ShortageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long MIN_SWAPPED_KILOBYTES = 10_000;
    private static final String NODE_MIB = "512";
    private static final int PROGRAM_MIB = 280;

    private final Lab lab = Lab.upWithArguments(
            "t-shortage",
            "--nodes",
            "2",
            "--cpus",
            "0.8",
            "--memory",
            NODE_MIB,
            "--swap",
            "1024",
            "--automation",
            "manual");
    private final LabNode home = LabNode.of(lab, "n1").withTimeout(TIMEOUT);
    private final List<Process> programs = new ArrayList<>();

    @BeforeAll
    void compile() throws IOException {
        Programs.compile(home, "walker");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void startPrograms(int count) {
        String walker = Programs.path("walker") + " " + PROGRAM_MIB + " 0 100";
        for (int i = 0; i < count; i++) {
            programs.add(lab.startCommand("n1", "sh", "-c", "fulcrum run -- " + walker + "; exit $?"));
        }
    }

    /** Ends all programs. At its end, each program has checked all its pages. */
    @AfterEach
    void allProgramsEndWithCorrectResult() throws IOException, InterruptedException {
        for (Process program : programs) {
            program.outputWriter().close();
        }
        for (Process program : programs) {
            assertEquals("well", program.inputReader().readLine());
            assertTrue(program.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals(0, program.exitValue());
        }
        programs.clear();
        until("no process is left", () -> home.processes().isEmpty());
    }

    private void until(String what, BooleanSupplier condition) {
        Waits.until(
                what,
                TIMEOUT,
                condition,
                () -> home.processes() + ", " + lab.json("n1", "nodes") + ", " + lab.json("n1", "decisions"));
    }

    private long programsOn(String node) {
        return home.processes().stream()
                .filter(p -> p.get("node").getAsString().equals(node))
                .count();
    }

    /** Returns a program at home that is partly swapped out. */
    private Optional<Integer> findSwappedProgram() {
        for (JsonObject process : home.processes()) {
            int pid = process.get("pid").getAsInt();
            String line = lab.exec("n1", "grep", "VmSwap:", "/proc/" + pid + "/status")
                    .text();
            if (Long.parseLong("0" + line.replaceAll("[^0-9]", "")) > MIN_SWAPPED_KILOBYTES) {
                return Optional.of(pid);
            }
        }
        return Optional.empty();
    }

    /** Waits until a program at home is partly swapped out. Returns its process id. */
    private int awaitSwappedProgram() {
        AtomicInteger pid = new AtomicInteger();
        until("a program is partly swapped out", () -> {
            findSwappedProgram().ifPresent(pid::set);
            return pid.get() != 0;
        });
        return pid.get();
    }

    /** Returns the memory of a program at home in bytes, as its node reports it. */
    private long reportedBytes(int pid) {
        return home.process("n1", pid).orElseThrow().get("residentBytes").getAsLong();
    }

    /**
     * Moves a program on request. Swapped pages must move like resident pages, and must be reported as memory of the
     * program.
     */
    @Test
    void swappedPagesMoveWithTheirProgram() {
        startPrograms(2);
        int pid = awaitSwappedProgram();
        // The program may still be filling its memory when its first pages are swapped out. Its node measures the
        // memory only from time to time.
        until("the node reports all memory of the program", () -> reportedBytes(pid) > PROGRAM_MIB * 1_000_000L);
        // The memory of a program that has just ended on n2 is not free immediately.
        until(
                "n2 has enough memory",
                () -> home.explain(pid, "n2").get("possible").getAsBoolean());
        JsonObject answer = home.migrate(pid, "n2");
        assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
        assertEquals(1, programsOn("n2"));
    }

    @Test
    void nodeWithTooLittleMemoryMovesOneProgramAway() {
        lab.fulcrum("n1", "policy", "automation=full").requireSuccess();
        try {
            startPrograms(2);
            until("each node runs one program", () -> programsOn("n2") == 1 && programsOn("n1") == 1);
            JsonElement moved = lab.json("n1", "decisions").getAsJsonObject().getAsJsonArray("moved");
            assertTrue(moved.toString().contains("memory"), moved::toString);
        } finally {
            lab.fulcrum("n1", "policy", "automation=manual").requireSuccess();
        }
    }

    /** In a full cgroup, the pages that a round brings back could get a program killed. */
    @Test
    void roundsLeaveSwappedPagesInTheSwapSpace() throws IOException {
        String script = """
    import mmap, os, time
    pages = mmap.mmap(-1, 200 << 20, mmap.MAP_PRIVATE)
    for _ in range(200): pages.write(b'x' * (1 << 20))
    pages.madvise(21)  # MADV_PAGEOUT
    os.symlink(os.environ['FULCRUM_JOB'], 'job')
    while not os.path.exists('go'): time.sleep(0.1)
    print(open('/proc/self/status').read().split('VmSwap:')[1].split()[0])
    """;
        Path directory = Files.createTempDirectory(lab.stateDirectory(), "job");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Process caller = lab.startCommand(
                "n1",
                "setpriv",
                "--reuid=nobody",
                "--regid=nogroup",
                "--clear-groups",
                "env",
                "-C",
                directory.toString(),
                "sh",
                "-c",
                "exec fulcrum run --protect 1h -- /usr/bin/python3 -c \"$0\" </dev/null >out 2>&1",
                script);
        until("the job is swapped out", () -> Files.isSymbolicLink(directory.resolve("job")));

        CommandResult checkpoint = lab.fulcrum(
                "n1",
                "checkpoint",
                Files.readSymbolicLink(directory.resolve("job")).toString());
        Files.createFile(directory.resolve("go"));

        checkpoint.requireSuccess();
        Lab.awaitResult(caller, TIMEOUT).requireSuccess();
        String swappedKilobytes = Files.readString(directory.resolve("out")).strip();
        assertTrue(Long.parseLong(swappedKilobytes) > 150_000, swappedKilobytes);
    }
}
