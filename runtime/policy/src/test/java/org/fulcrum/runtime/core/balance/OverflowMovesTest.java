package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.domains.Domain;
import org.junit.jupiter.api.Test;

/** Tests moves from a full fast node to idle processors of a slower node. */
@Domain(Clusters.class)
class OverflowMovesTest {
    private static final long GB = 1_000_000_000;
    private static final KnownNode SLOW = new KnownNode(Clusters.node("slow", 4, 0.5, 0, 8 * GB, 0), 500, 400e6);

    private static Situation fastNode(List<ProcessView> all, KnownNode... others) {
        NodeView self = Clusters.node("here", 4, 2, all.size(), 8 * GB, GB);
        return new Situation(self, all, List.of(others), 0, SiteRules.NO_PARTNERS, 0);
    }

    private static List<ProcessView> processes(int count, ProcessClass kind) {
        return IntStream.range(0, count)
                .mapToObj(i -> Clusters.process("here:" + i, "here", kind, 1, 10_000_000, 30 + i))
                .toList();
    }

    @Test
    void longestRunningProcessLeavesFullNodeForSlowerIdleProcessor() {
        List<Decision> decisions =
                Balance.decide(fastNode(processes(8, ProcessClass.NORMAL), SLOW), Parameters.DEFAULT);
        Decision first = decisions.getFirst();
        assertEquals("here:7", first.process());
        assertEquals(Cause.LOAD, first.cause());
        assertTrue(first.paceThere() < first.paceHere() && first.gainSeconds() < 0, first::toString);
        assertTrue(first.reasons().get(1).contains("a CPU of slow is idle"), first::toString);
    }

    @Test
    void noProcessMovesWhenNodeIsOnlySlightlyCrowded() {
        assertEquals(List.of(), Balance.decide(fastNode(processes(5, ProcessClass.NORMAL), SLOW), Parameters.DEFAULT));
    }

    @Test
    void urgentProcessesNeverMoveToSlowerNode() {
        assertEquals(List.of(), Balance.decide(fastNode(processes(8, ProcessClass.URGENT), SLOW), Parameters.DEFAULT));
    }

    @Test
    void processOfUserAboveFairShareLeavesFirst() {
        List<ProcessView> all = new ArrayList<>(processes(6, ProcessClass.NORMAL));
        all.add(new ProcessView(
                "here:8", "here", "a", "meek", ProcessClass.NORMAL, 1, 10_000_000, 0, 9_000, 60_000, "", true));
        all.add(new ProcessView(
                "here:9", "here", "a", "meek", ProcessClass.NORMAL, 1, 10_000_000, 0, 9_000, 60_000, "", true));
        Decision first = Balance.decide(fastNode(all, SLOW), Parameters.DEFAULT).getFirst();
        assertEquals("here:5", first.process(), "the user of here:5 demands 6 of 4 cores");
    }

    /** If this fails, {@link OverflowMoves} and the other rules move a process back and forth forever. */
    @Property(tries = 2000)
    void processMovedToSlowerNodeDoesNotReturnAtOnce(@ForAll Situation s) {
        for (Decision d : Balance.decide(s, Parameters.DEFAULT)) {
            if (d.cause() != Cause.LOAD || d.paceThere() >= d.paceHere()) {
                continue;
            }
            ProcessView p = s.processes().stream()
                    .filter(candidate -> candidate.id().equals(d.process()))
                    .findFirst()
                    .orElseThrow();
            List<KnownNode> others = new ArrayList<>(s.candidates());
            NodeView target = Clusters.candidate(s, d.to()).node();
            others.removeIf(k -> k.node().name().equals(d.to()));
            others.add(new KnownNode(s.self().minus(p), 0, 400e6));
            Situation afterMove = new Situation(target.plus(p), List.of(p), others, 0, s.rules(), 0);
            assertTrue(
                    Balance.decide(afterMove, Parameters.DEFAULT).stream()
                            .noneMatch(back -> back.to().equals(s.self().name())),
                    d::toString);
        }
    }

    /**
     * Only processes with the lowest priority on the node move to a slower node, and urgent ones never do. No process
     * becomes slower for another process with a lower priority.
     */
    @Property(tries = 2000)
    void onlyProcessesWithLowestPriorityMoveToSlowerNode(@ForAll Situation s) {
        Map<String, Integer> ranks = new java.util.HashMap<>();
        s.processes().stream()
                .filter(ProcessView::isMovable)
                .forEach(p -> ranks.put(p.id(), s.rules().rank(s.self().site(), p.homeSite())));
        for (Decision d : Balance.decide(s, Parameters.DEFAULT)) {
            int rank = ranks.getOrDefault(d.process(), 0);
            ranks.remove(d.process());
            if (d.cause() == Cause.LOAD && d.paceThere() < d.paceHere()) {
                assertTrue(s.processes().stream()
                        .filter(p ->
                                ranks.containsKey(p.id()) && p.residentMillis() >= Parameters.DEFAULT.residencyMillis())
                        .allMatch(p -> ranks.getOrDefault(p.id(), 0) <= rank));
            }
        }
    }
}
