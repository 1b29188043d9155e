package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests nodes with many programs that are away. */
@SecondTier
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.scheduling")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullNodeTest {
    private static final int PROGRAMS = 128;
    private static final int WRITERS = 24;
    private static final String WRITER = """
            import os
            file = os.open("/tmp", os.O_TMPFILE | os.O_RDWR)
            print(os.getpid())
            input()
            for size in 1_500_000, 5_000_000:
                assert os.pwrite(file, bytes(size), 0) == len(os.pread(file, size, 0)) == size
            print("done")
            input()
            """;

    @Test
    void allProgramsLeaveAndComeHomeWithoutLeavingDescriptorsBehind() throws IOException {
        try (Lab lab = Lab.up("t-full", 2);
                Crowd crowd = new Crowd(lab, PROGRAMS)) {
            crowd.drain("n1");
            LabNode home = LabNode.of(lab, "n1");
            assertEquals(
                    PROGRAMS,
                    home.processes().stream()
                            .filter(p -> p.get("node").getAsString().equals("n2"))
                            .count());
            crowd.drain("n2");
            crowd.finish();
            for (String node : List.of("n1", "n2")) {
                Waits.until(
                        node + " has closed the descriptors of the programs",
                        Duration.ofSeconds(30),
                        () -> openDescriptors(lab, node) < PROGRAMS);
            }
        }
    }

    private static long openDescriptors(Lab lab, String node) {
        return lab.exec(node, "sh", "-c", "ls /proc/$(pgrep -x java)/fd")
                .requireSuccess()
                .lines()
                .count();
    }

    /** Without the shrinking of buffers, each runtime would keep several MB per program. */
    @Test
    void runtimesFreeTheBuffersOfLargeCalls() throws IOException {
        try (Lab lab = Lab.up("t-full", 2)) {
            List<Process> programs = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                Process program =
                        lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", "/usr/bin/python3", "-Suc", WRITER);
                LabNode.of(lab, "n1")
                        .migrate(Integer.parseInt(program.inputReader().readLine()), "n2");
                programs.add(program);
            }
            Map<String, Long> before = Map.of("n1", residentKilobytes(lab, "n1"), "n2", residentKilobytes(lab, "n2"));
            for (Process program : programs) {
                program.outputWriter().append('\n').flush();
                assertEquals("done", program.inputReader().readLine());
            }
            assertTrue(LabNode.of(lab, "n1").processes().stream()
                    .allMatch(p -> p.get("node").getAsString().equals("n2")));
            before.forEach((node, kilobytes) -> Waits.until(
                    node + " has freed its buffers",
                    Duration.ofSeconds(30),
                    () -> residentKilobytes(lab, node) < kilobytes + WRITERS * 1000));
        }
    }

    private static long residentKilobytes(Lab lab, String node) {
        return Long.parseLong(lab.exec(node, "ps", "-C", "java", "-o", "rss=")
                .requireSuccess()
                .strip());
    }
}
