package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.domains.Domain;
import org.junit.jupiter.api.Test;

@Domain(Clusters.class)
class BalanceTest {
    private static final long GB = 1_000_000_000;
    private static final Parameters PARAMETERS = Parameters.DEFAULT;

    private static KnownNode known(String name, double speed, double load, long used) {
        return new KnownNode(Clusters.node(name, 4, speed, load, 8 * GB, used), 500, 400e6);
    }

    private static Situation crowded(int processes, KnownNode... candidates) {
        List<ProcessView> all = IntStream.range(0, processes)
                .mapToObj(i -> Clusters.process("here:" + i, "here", ProcessClass.NORMAL, 1, 100_000_000, 30 + i))
                .toList();
        NodeView self = Clusters.node("here", 4, 1, processes, 8 * GB, processes * 100_000_000L);
        return new Situation(self, all, List.of(candidates), 0, SiteRules.NO_PARTNERS, 0);
    }

    private static ProcessView process(Situation s, Decision d) {
        return s.processes().stream()
                .filter(p -> p.id().equals(d.process()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void onlyExcessProcessesMoveToIdleNode() {
        List<Decision> decisions =
                Balance.decide(crowded(7, known("idle", 1, 0, 0), known("busy", 1, 4, 0)), PARAMETERS);
        assertEquals(3, decisions.size());
        assertTrue(decisions.stream().allMatch(d -> d.to().equals("idle") && d.cause() == Cause.LOAD));
        assertEquals("here:6", decisions.getFirst().process(), "the longest-running process is expected to gain most");
    }

    @Test
    void reasonsContainMeasuredFigures() {
        String reasons = String.join(
                "\n",
                Balance.decide(crowded(8, known("idle", 1, 0, 0)), PARAMETERS)
                        .getFirst()
                        .reasons());
        assertTrue(reasons.contains("here:7 leaves a crowded node"), reasons);
        assertTrue(reasons.contains("here: demand 8.00 on 4 x 1"), reasons);
        assertTrue(reasons.contains("idle: demand 0.00 on 4 x 1, memory 0 % (0.5 s old)"), reasons);
        assertTrue(reasons.contains("for a move of 0.27 s (95.4 MiB)"), reasons);
    }

    @Test
    void processMovesToFasterIdleNode() {
        List<Decision> decisions = Balance.decide(crowded(1, known("fast", 2, 0, 0)), PARAMETERS);
        assertEquals(
                List.of(Cause.SPEED), decisions.stream().map(Decision::cause).toList());
    }

    /** A shell that waits for its child would come home for its next command. */
    @Test
    void waitingProcessesStayAtHome() {
        List<ProcessView> all = new ArrayList<>(crowded(8).processes());
        all.add(Clusters.process("here:shell", "here", ProcessClass.URGENT, 0.02, 4_000_000, 100));
        NodeView self = Clusters.node("here", 4, 1, 8.02, 8 * GB, 900_000_000);
        List<KnownNode> idle = List.of(known("idle", 1, 0, 0), known("idle-too", 1, 0, 0));
        List<Decision> decisions =
                Balance.decide(new Situation(self, all, idle, 0, SiteRules.NO_PARTNERS, 0), PARAMETERS);
        assertFalse(decisions.isEmpty());
        assertTrue(decisions.stream().noneMatch(d -> d.process().equals("here:shell")), decisions::toString);
    }

    @Test
    void processesStayWhenMoveTakesLongerThanTheyHaveWorked() {
        Situation s = crowded(8, new KnownNode(Clusters.node("far", 4, 1, 0, 8 * GB, 0), 500, 1e6));
        assertEquals(
                List.of(), Balance.decide(s, PARAMETERS), "moves take 100 s, but processes have worked at most 37 s");
    }

    @Test
    void manualPolicyOnlyRecommendsMoves() {
        Parameters manual = Parameters.of(Automation.MANUAL, Aggressiveness.BALANCED);
        List<Decision> decisions = Balance.decide(crowded(8, known("idle", 1, 0, 0)), manual);
        assertFalse(decisions.isEmpty());
        assertTrue(decisions.stream().noneMatch(Decision::automatic));
    }

    @Test
    void fullMemoryMovesProcessWithMostReliefPerByte() {
        List<ProcessView> all = List.of(
                Clusters.process("here:small", "here", ProcessClass.NORMAL, 1, 20_000_000, 10),
                Clusters.process("here:right", "here", ProcessClass.NORMAL, 1, 2 * GB, 10),
                Clusters.process("here:huge", "here", ProcessClass.NORMAL, 1, 6 * GB, 10));
        NodeView self = Clusters.node("here", 4, 1, 3, 8 * GB, 8_020_000_000L);
        Situation s = new Situation(
                self, all, List.of(known("full", 1, 0, 7 * GB), known("roomy", 1, 3, GB)), 0, SiteRules.NO_PARTNERS, 0);
        Decision first = Balance.decide(s, PARAMETERS).getFirst();
        assertEquals(Cause.MEMORY, first.cause());
        assertEquals("roomy", first.to());
        assertEquals("here:right", first.process());
    }

    @Test
    void overdueProcessMovesToSlowerNode() {
        List<ProcessView> all = new ArrayList<>(crowded(5).processes());
        all.add(Clusters.process("here:late", "here", ProcessClass.OVERDUE, 1, 1_000_000, 9_000));
        NodeView self = Clusters.node("here", 4, 1, 6, 8 * GB, GB);
        Situation s = new Situation(
                self, all, List.of(known("slow", 0.5, 0, 0), known("fast", 2, 0, 0)), 0, SiteRules.NO_PARTNERS, 0);
        Map<String, String> targets =
                Balance.decide(s, PARAMETERS).stream().collect(Collectors.toMap(Decision::process, Decision::to));
        assertEquals("slow", targets.get("here:late"));
    }

    @Test
    void guestWithManyForwardedCallsMovesHome() {
        ProcessView guest = new ProcessView(
                "home:1", "home", "a", "u", ProcessClass.NORMAL, 1, 50_000_000, 1.5, 100, 60_000, "", false);
        Situation s = new Situation(
                Clusters.node("here", 4, 1, 0, 8 * GB, 0).plus(guest),
                List.of(guest),
                List.of(known("home", 1, 2, 0), known("other", 1, 0, 0)),
                0,
                SiteRules.NO_PARTNERS,
                0);
        Decision d = Balance.decide(s, PARAMETERS).getFirst();
        assertEquals("home", d.to());
        assertEquals(Cause.HOME, d.cause());
    }

    @Test
    void guestWithFewCallsLeavesCrowdedNodeBecauseOfTheLoad() {
        ProcessView guest = new ProcessView(
                "home:1", "home", "a", "u", ProcessClass.NORMAL, 1, 50_000_000, 0.01, 100, 60_000, "", false);
        Situation s = new Situation(
                Clusters.node("here", 4, 1, 8, 8 * GB, 0).plus(guest),
                List.of(guest),
                List.of(known("home", 1, 0, 0)),
                0,
                SiteRules.NO_PARTNERS,
                0);
        Decision d = Balance.decide(s, PARAMETERS).getFirst();
        assertEquals(List.of("home", Cause.LOAD), List.of(d.to(), d.cause()));
    }

    @Test
    void processesLeaveNodeThatCannotRunThem() {
        Situation s = crowded(2, known("idle", 1, 0, 0));
        NodeView withoutSpeed = Clusters.node("here", 4, 0, 2, 8 * GB, GB);
        Situation stuck = new Situation(withoutSpeed, s.processes(), s.candidates(), 0, SiteRules.NO_PARTNERS, 0);
        assertEquals(2, Balance.decide(stuck, PARAMETERS).size());
    }

    @Test
    void guestWithLowestPriorityLeavesCrowdedNodeFirst() {
        SiteRules rules = new SiteRules(Map.of("a", List.of("b", "c")));
        List<ProcessView> all = new ArrayList<>(crowded(4).processes());
        all.add(guest("x:1", "b"));
        all.add(guest("y:1", "c"));
        NodeView self = Clusters.node("here", 4, 1, 6, 8 * GB, GB);
        NodeView home = new NodeView("y", "c", 4, 1, 9, 0, 8 * GB, 0, 0, 0, Availability.OPEN);
        Situation s = new Situation(self, all, List.of(new KnownNode(home, 100, 400e6)), 0, rules, 0);
        Decision first = Balance.decide(s, PARAMETERS).getFirst();
        assertEquals("y:1", first.process());
        assertEquals("y", first.to(), "a home node accepts its own process even when crowded");
        assertEquals(Cause.PRIORITY, first.cause());
    }

    private static ProcessView guest(String id, String site) {
        return new ProcessView(
                id, id.substring(0, 1), site, "v", ProcessClass.NORMAL, 1, 1_000_000, 0, 50, 60_000, "", true);
    }

    /**
     * A move must not increase the total cost (paper §2.2). Only moves for {@link Cause#PRIORITY} may do so. Load with
     * a lower priority than the moved process does not count.
     */
    @Property(tries = 2000)
    void onlyPriorityMovesMayIncreaseTotalCost(@ForAll Situation s) {
        DecisionRound round = new DecisionRound(s, PARAMETERS);
        NodeView self = s.self().withUsableFigures();
        Map<String, NodeView> others = round.candidates.all().stream()
                .collect(Collectors.toMap(k -> k.node().name(), KnownNode::node));
        s.candidates().forEach(k -> others.putIfAbsent(k.node().name(), k.node()));
        for (Decision d : Balance.decide(s, PARAMETERS)) {
            ProcessView p = process(s, d);
            NodeView to = Objects.requireNonNull(others.get(d.to()));
            NodeView from = self.withCompetingLoad(p);
            NodeView target = to.withCompetingLoad(p);
            double before = round.costs.cost(from) + round.costs.cost(target);
            double after = round.costs.cost(from.minus(p)) + round.costs.cost(target.plus(p));
            assertTrue(
                    d.cause() == Cause.PRIORITY || after <= before * (1 + 1e-9), () -> d + " " + before + " " + after);
            self = self.minus(p);
            others.put(d.to(), to.plus(p));
        }
    }

    @Property(tries = 2000)
    void drainedOrCordonedNodeNeverReceivesProcesses(@ForAll Situation s) {
        List<Decision> all = new ArrayList<>(Balance.decide(s, PARAMETERS));
        all.addAll(DrainPlanner.of(s, PARAMETERS).steps());
        for (Decision d : all) {
            NodeView to = Clusters.candidate(s, d.to()).node();
            assertEquals(Availability.OPEN, to.availability());
            assertTrue(to.canRunProcesses());
        }
    }

    /** If a process leaves because of its priority, no movable process with a lower priority stays. */
    @Property(tries = 2000)
    void processesWithLowestPriorityLeaveFirst(@ForAll Situation s) {
        Set<String> sentAway = Balance.decide(s, PARAMETERS).stream()
                .filter(d -> d.cause() == Cause.PRIORITY)
                .map(Decision::process)
                .collect(Collectors.toSet());
        int maxRankThatStays = s.processes().stream()
                .filter(p -> p.isMovable() && !sentAway.contains(p.id()))
                .mapToInt(p -> s.rules().rank(s.self().site(), p.homeSite()))
                .max()
                .orElse(0);
        for (ProcessView p : s.processes()) {
            int rank = s.rules().rank(s.self().site(), p.homeSite());
            assertTrue(!sentAway.contains(p.id()) || rank >= maxRankThatStays, p::id);
            assertTrue(!sentAway.contains(p.id()) || rank > 0, "a process of the local site never has to give way");
        }
    }

    @Property(tries = 1000)
    void movesStayWithinLimitAndNoProcessMovesTwice(@ForAll Situation s) {
        List<Decision> decisions = Balance.decide(s, PARAMETERS);
        assertTrue(decisions.isEmpty() || decisions.size() + s.movesInFlight() <= PARAMETERS.movesInFlight());
        assertEquals(
                decisions.size(),
                decisions.stream().map(Decision::process).distinct().count());
        decisions.forEach(d -> assertFalse(d.reasons().isEmpty()));
    }
}
