package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.junit.jupiter.api.Test;

class SpeedHoldsTest {
    private static final long GB = 1_000_000_000;

    /** Returns the processes that leave a node with one core and two processes, of which the older one is held. */
    private static List<String> leaving(double demand, long heldBytes) {
        List<ProcessView> processes =
                List.of(process("held", demand, heldBytes, 900), process("free", demand, 1_000, 90));
        KnownNode idle =
                new KnownNode(new NodeView("idle", "a", 1, 1, 0, 0, 64 * GB, 0, 0, 0, Availability.OPEN), 500, 400e6);
        NodeView here = new NodeView("here", "a", 1, 1, 2 * demand, 0, GB, heldBytes + 1_000, 0, 0, Availability.OPEN);
        return SpeedHolds.decide(
                        new Situation(here, processes, List.of(idle), 0, SiteRules.NO_PARTNERS, 0),
                        Parameters.DEFAULT,
                        "held"::equals)
                .stream()
                .map(Decision::process)
                .toList();
    }

    private static ProcessView process(String id, double demand, long bytes, double workedSeconds) {
        return new ProcessView(
                id, "here", "a", "u", ProcessClass.NORMAL, demand, bytes, 0, workedSeconds, 60_000, "", true);
    }

    @Test
    void anotherProcessLeavesACrowdedNode() {
        assertEquals(List.of("free"), leaving(1, 1_000));
    }

    @Test
    void heldProcessLeavesANodeWithoutMemory() {
        assertTrue(leaving(0.5, GB - 1_000).contains("held"));
    }
}
