package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates a network partition during a rolling reboot, in which a standby takes over while the leader continues. */
class SplitRebootTest {
    @ParameterizedTest
    @ValueSource(longs = {4_000, 20_000})
    void eachNodeRebootsOnceAndOpensAgain(long bootMillis) {
        int takeovers = 0;
        for (long startMillis = 0; startMillis < 3 * bootMillis + 15_000; startMillis += 700) {
            for (String cutOff : List.of("n1", "n2", "n3")) {
                takeovers += rebootWithPartition(cutOff, bootMillis, startMillis);
            }
        }
        assertTrue(takeovers > 0);
    }

    @Test
    void leaderEndsTheRebootIfMostNodesStayAway() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            RebootWatch reboot = cluster.reboot(new RebootOrder(List.of("n1", "n2", "n3"), 1, false, ""));
            cluster.machine("n1").powerOff(10_000_000);
            cluster.machine("n2").powerOff(10_000_000);

            assertTrue(cluster.time.runUntil(900_000, reboot::hasEnded));
            assertEquals(RebootStage.FAILED, reboot.plan().nodes().getFirst().stage());
        }
    }

    /** Returns the number of takeovers. */
    private static int rebootWithPartition(String cutOff, long bootMillis, long startMillis) {
        try (VirtualCluster cluster = new VirtualCluster(startMillis, 3, false)) {
            cluster.machines.forEach(machine -> machine.bootMillis = bootMillis);
            List<Integer> nextBoots =
                    cluster.machines.stream().map(machine -> machine.boot + 1).toList();
            RebootWatch reboot = cluster.reboot(new RebootOrder(List.of("n1", "n2", "n3"), 1, false, ""));
            cluster.time.run(startMillis);

            cluster.machine(cutOff).cutOff(65_000);

            boolean hasEnded = cluster.time.runUntil(400_000, reboot::hasEnded);
            assertEquals(
                    List.of(true, 3L, nextBoots),
                    List.of(
                            hasEnded,
                            reboot.plan().count(RebootStage.DONE),
                            cluster.machines.stream()
                                    .map(machine -> machine.boot)
                                    .toList()),
                    () -> String.join("\n", cluster.time.trace()));
            return reboot.plan().term();
        }
    }
}
