package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Programs;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Moves programs between this machine, n1, and a virtual machine, n2. The virtual machine has cgroup v2, and a
 * processor without AVX-512. If this machine lacks AVX-512 too, both have the same registers, and small signal stacks
 * must move.
 */
@MeasuresLoad // beside other labs, the emulated processor gets too little CPU time
@SecondTier
@Tag("lab")
@Tag("runtime.linux")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherMachineTest {
    /** Protection keys come last in the XSAVE area. With them, the linker would reserve room for AVX-512 too. */
    private final Lab lab = Lab.upWithVm("t-machine", 2, "n2", Map.of("FULCRUM_LAB_VM_LACKS", "pku"));

    private final Path program = lab.stateDirectory().resolve("late-binding");

    @BeforeAll
    void compile() throws IOException {
        LabNode node = LabNode.of(lab, "n1");
        Files.copy(
                node.file(Programs.compile(node, "late-binding", "-Wl,-z,lazy")),
                program,
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** The arguments of a command for a virtual machine lose their quotes, so the script must be a file. */
    private String runInMachine(String script) throws IOException {
        Path file = Files.writeString(Files.createTempFile(lab.stateDirectory(), "script", ".sh"), script);
        return lab.exec("n2", "sh", file.toString()).requireSuccess();
    }

    /** Starts the program in the virtual machine, and moves it to n1. Returns the output of both. */
    private String moveToThisMachine(String argument) throws IOException {
        return runInMachine("""
                fulcrum run --no-auto -- %s %s |
                    { read pid; fulcrum migrate $pid n1 --allow-cpu-mismatch 2>&1; kill -USR1 $pid; cat; }
                """.formatted(program, argument));
    }

    @Test
    void firstCallOfAFunctionLeavesTheStackIntact() throws IOException {
        String output = moveToThisMachine("");
        assertTrue(output.contains("moved from n2 to n1") && output.endsWith("\n80200\n"), output);
    }

    @Test
    void programWithASmallSignalStackStaysAwayFromLargerRegisters() throws IOException {
        boolean larger = Files.readString(Path.of("/proc/cpuinfo")).contains(" avx512f ");
        String output = moveToThisMachine("small");
        assertTrue(
                output.contains(larger ? "signal stack of 2560 bytes" : "moved from") && output.endsWith("\n80200\n"),
                output);
    }

    /** The machine's kernel is too old for write protection. It tracks the program at its home, and then as a guest. */
    @Test
    @Timeout(value = 1200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void softDirtyBitsFindEveryWrite() throws IOException {
        LabNode node = LabNode.of(lab, "n1");
        Path pages = Files.copy(
                node.file(Programs.compile(node, "pages")),
                lab.stateDirectory().resolve("pages"),
                StandardCopyOption.COPY_ATTRIBUTES);
        String script = """
        cd /tmp; rm -f in; mkfifo in
        fulcrum run --no-auto -- %s 24 2000 4000 <in >out 2>&1 &
        exec 3>in
        until [ "$(awk '/RssAnon/ {print $2}' /proc/$!/status)" -gt 16000 ]; do sleep 1; done
        for node in $1 home $1 home; do
            fulcrum migrate $! $node --allow-cpu-mismatch --pause 100ms >/dev/null || break
        done
        fulcrum top --once --json | grep -c '"round": [1-9]'
        exec 3>&-; wait; cat out
        """.formatted(pages);
        Path file = Files.writeString(lab.stateDirectory().resolve("pages.sh"), script);
        // On a slow host, each command in the emulated machine takes up to 1 min.
        Duration timeout = Duration.ofMinutes(10);
        assertEquals(
                "4\nall pages are right\n",
                lab.exec("n2", timeout, "sh", file.toString(), "n1").requireSuccess());
        assertEquals(
                "8\nall pages are right\n",
                lab.exec("n1", timeout, "sh", file.toString(), "n2").requireSuccess());
    }

    @Test
    void nicenessBecomesTheWeightOfTheGuestsGroupAndSession() throws IOException {
        runInMachine("echo +cpu >/sys/fs/cgroup/cgroup.subtree_control");
        Process guest =
                lab.startCommand("n1", "nice", "-n", "19", "fulcrum", "run", "--no-auto", "--", program.toString());
        String pid = guest.inputReader().readLine();
        try {
            lab.fulcrum("n1", "migrate", pid, "n2", "--allow-cpu-mismatch").requireSuccess();
            String script = """
                    cd /proc/$(pgrep -x late-binding); cat /sys/fs/cgroup/$(cut -d: -f3 cgroup)/cpu.weight.nice; cut -d' ' -f3 autogroup
                    """;
            assertEquals("19\n19\n", runInMachine(script));
        } finally {
            lab.exec("n1", "kill", pid).requireSuccess();
        }
    }
}
