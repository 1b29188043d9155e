package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.domains.Domain;
import org.junit.jupiter.api.Test;

@Domain(Clusters.class)
class AdmissionRuleTest {
    private static final long GB = 1_000_000_000;
    private static final SiteRules A_ACCEPTS_B = new SiteRules(Map.of("a", List.of("b")));

    private static NodeView self(double load) {
        return Clusters.node("self", 4, 1, load, 8 * GB, GB);
    }

    private static ProcessView arriving(String site, String user) {
        return new ProcessView("x:1", "x", site, user, ProcessClass.NORMAL, 1, GB, 0, 10, 60_000, "", true);
    }

    private static String refusal(NodeView self, List<ProcessView> running, ProcessView process, double promisedPace) {
        return AdmissionRule.refusal(self, running, process, promisedPace, A_ACCEPTS_B, Parameters.DEFAULT)
                .orElse("accepted");
    }

    @Test
    void processThatFitsIsAccepted() {
        assertEquals("accepted", refusal(self(3), List.of(), arriving("a", "ann"), 1));
        assertEquals("accepted", refusal(self(3), List.of(), arriving("b", "ann"), 1));
    }

    @Test
    void nodeThatIsClosedOrCannotComputeRefusesProcesses() {
        for (Availability closed : List.of(Availability.CORDONED, Availability.DRAINING)) {
            String why = refusal(Clusters.withAvailability(self(0), closed), List.of(), arriving("a", "ann"), 0);
            assertTrue(why.contains("accepts no processes: it is"), why);
        }
        String why = refusal(Clusters.node("self", 4, 0, 0, 8 * GB, 0), List.of(), arriving("a", "ann"), 0);
        assertTrue(why.contains("without CPUs"), why);
    }

    @Test
    void processFromSiteThatIsNoPartnerIsRefused() {
        String why = refusal(self(0), List.of(), arriving("c", "ann"), 1);
        assertEquals("site a accepts no guests of site c, such as x:1", why);
    }

    @Test
    void processThatLeavesTooLittleFreeMemoryIsRefused() {
        NodeView nearlyFull = Clusters.node("self", 4, 1, 0, 8 * GB, 6 * GB);
        String why = refusal(nearlyFull, List.of(), arriving("a", "ann"), 0);
        assertTrue(why.contains("75 % of its memory in use") && why.contains("954 MiB"), why);
    }

    @Test
    void processIsRefusedWhenPromisedPaceIsNoLongerPossible() {
        assertEquals("accepted", refusal(self(4), List.of(), arriving("a", "ann"), 1));
        String why = refusal(self(9), List.of(), arriving("a", "ann"), 1);
        assertTrue(why.contains("a pace of 0.400 now, not 1.00"), why);
    }

    @Test
    void fullNodeWithOwnProcessesRefusesGuestsFromOtherSites() {
        List<ProcessView> own = List.of(Clusters.process("self:1", "self", ProcessClass.NORMAL, 5, GB, 10));
        String why = refusal(self(5), own, arriving("b", "bob"), 0);
        assertTrue(why.contains("processes on it have a higher priority than those of site b"), why);
        assertEquals("accepted", refusal(self(5), own, arriving("a", "u"), 0));
    }

    @Test
    void fullNodeRefusesProcessOfUserAboveFairShare() {
        List<ProcessView> running = List.of(
                processOf("self:1", "bob"),
                processOf("self:2", "bob"),
                processOf("self:3", "bob"),
                processOf("self:4", "bob"),
                processOf("self:5", "ann"));
        String why = refusal(self(5), running, arriving("a", "bob"), 0);
        assertTrue(why.contains("user bob has 1.00 cores more than a fair share"), why);
        assertEquals("accepted", refusal(self(5), running, arriving("a", "ann"), 0));
    }

    private static ProcessView processOf(String id, String user) {
        return new ProcessView(id, "self", "a", user, ProcessClass.NORMAL, 1, GB / 10, 0, 1, 1, "", false);
    }

    @Property(tries = 2000)
    void acceptedProcessFitsAndIsAllowedOnNode(@ForAll Situation s, @ForAll ProcessView process) {
        Optional<String> refusal =
                AdmissionRule.refusal(s.self(), s.processes(), process, 0, s.rules(), Parameters.DEFAULT);
        if (refusal.isEmpty()) {
            assertEquals(Availability.OPEN, s.self().availability());
            assertTrue(s.self().canRunProcesses());
            assertTrue(s.rules().mayRun(process, s.self().site()));
            assertTrue(s.self().plus(process).memoryUse() <= Parameters.DEFAULT.room());
        } else {
            assertTrue(!refusal.get().isEmpty());
        }
    }
}
