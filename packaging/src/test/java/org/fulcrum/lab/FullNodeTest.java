package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drains a node with many programs into one other node, and back. */
@SecondTier
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.scheduling")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullNodeTest {
    private static final int PROGRAMS = 128;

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
}
