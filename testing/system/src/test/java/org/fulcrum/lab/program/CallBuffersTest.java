package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the results of calls with unusual buffers on a host with those at home. buffers.c has the cases. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallBuffersTest {
    private final Lab lab;
    private final LabNode home;
    private final String program;

    CallBuffersTest(Lab lab) throws IOException {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
        program = Programs.compile(home, "buffers");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "write-only-memory, n2",
        "unwritable-output, n2",
        "shared-buffers, n2",
        "short-reads, n2",
        "waits, n2",
        "handle-after-mount-id, n2",
        "direct-transfers, n2",
        "messages, n2",
        "partial-writes, n2",
        "large-read-with-flags, n1",
        "direct-write-of-odd-length, n1|n2", // a file system without O_DIRECT gives no reason to come home
        "large-send, n1",
        "large-message-in-stream, n2",
        "large-datagram, n1",
        "large-receive, n1",
        "large-peek, n1",
        "vector-of-values, n1",
        "short-address, n1",
        "own-memory, n2"
    })
    void resultsOnAHostAreThoseAtHome(String name, String lastNode) throws Exception {
        Process unmoved = lab.startCommand("n1", program, name);
        readPid(unmoved);
        List<String> expected = runCase(unmoved);
        end(unmoved);

        Process moved = lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", program, name);
        int pid = readPid(moved);
        home.migrate(pid, "n2");
        assertEquals("n2", nodeOf(pid));
        assertEquals(expected, runCase(moved));
        Waits.until(
                "the program is on " + lastNode,
                Duration.ofSeconds(60),
                () -> nodeOf(pid).matches(lastNode));
        end(moved);
    }

    private static int readPid(Process process) throws IOException {
        return Integer.parseInt(process.inputReader().readLine());
    }

    private static List<String> runCase(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return process.inputReader()
                .lines()
                .takeWhile(line -> !line.equals("done"))
                .toList();
    }

    private String nodeOf(int pid) {
        return home.process("n1", pid).orElseThrow().get("node").getAsString();
    }

    private static void end(Process process) throws Exception {
        process.getOutputStream().close();
        assertEquals(0, process.waitFor());
    }
}
