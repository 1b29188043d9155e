package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.move.AllWelcome;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node n1 has two cores and four busy programs. The nodes n2 and n3 are idle. */
class SteeringTest {
    private static final long GIB = 1L << 30;

    private final AtomicLong clock = new AtomicLong(1_000_000);
    private final List<MemberTable.Row<NodeReport>> rows = new ArrayList<>();
    private final List<OrderedMove> orders = new ArrayList<>();
    private final PeerEstimates estimates = new PeerEstimates(clock::get);
    private Parameters parameters = Parameters.DEFAULT;
    private final Steering steering = steering(Optional.empty());

    private record OrderedMove(ProcessKey process, String to, MoveOrder order, CompletableFuture<MoveResult> end) {}

    private BalanceInputs inputs() {
        return new BalanceInputs(
                "n1",
                () -> rows,
                () -> parameters,
                new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
                estimates);
    }

    private Steering steering(Optional<DecisionListener> listener) {
        return new Steering(inputs(), new ProcessSender(moves(), estimates), clock::get, listener);
    }

    private MoveOrders moves() {
        return new MoveOrders() {
            @Override
            public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
                orders.add(new OrderedMove(process, node, order, new CompletableFuture<>()));
                return orders.getLast().end();
            }

            @Override
            public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
                throw new AssertionError("steering orders moves without a preflight");
            }
        };
    }

    private static HomeReport home(int pid) {
        return home(pid, ProcessTerms.DEFAULT);
    }

    private static HomeReport home(int pid, ProcessTerms terms) {
        return Reports.home("n1", pid)
                .uid(1000)
                .demand(1)
                .cpuSeconds(600)
                .terms(terms)
                .build();
    }

    private static NodeReport report(
            String name,
            double demand,
            NodeAvailability availability,
            List<HomeReport> homes,
            List<GuestReport> guests) {
        NodeReading reading = new NodeReading(2, 2000, 1, demand, demand, 8 * GIB, 7 * GIB, 0, 0, 0, 0);
        return Reports.node(name)
                .reading(reading)
                .homes(homes)
                .guests(guests)
                .availability(availability)
                .build();
    }

    private NodeReport crowded(NodeAvailability availability) {
        return report("n1", 4, availability, List.of(home(11), home(12), home(13), home(14)), List.of());
    }

    private static NodeReport crowdedBy(HomeReport... homes) {
        return report("n1", homes.length, NodeAvailability.OPEN, List.of(homes), List.of());
    }

    private void setReport(NodeReport report) {
        rows.removeIf(row -> row.name().equals(report.name()));
        rows.add(new MemberTable.Row<>(report.name(), report, 100));
    }

    private void setIdleReports(String... names) {
        for (String name : names) {
            setReport(report(name, 0, NodeAvailability.OPEN, List.of(), List.of()));
        }
    }

    /** Runs two rounds. At the second round, the processes have been on the node long enough to move again. */
    private void runTwoRounds(NodeReport own) {
        setReport(own);
        steering.runRound(own);
        clock.addAndGet(parameters.residencyMillis() + 1);
        steering.runRound(own);
    }

    @Test
    void crowdedNodeMovesProcessesToIdleNodesAndStatesReason() {
        setIdleReports("n2", "n3");
        runTwoRounds(crowded(NodeAvailability.OPEN));
        assertEquals(2, orders.size(), "two of four fit on two cores");
        assertTrue(orders.stream().noneMatch(o -> o.to().equals("n1")));
        MoveOrder.Motive motive = orders.getFirst().order().motive().orElseThrow();
        assertEquals(
                "leaves a crowded node: n1 had 4 busy programs on 2 CPUs, and "
                        + orders.getFirst().to() + " was idle",
                motive.reason());
        assertEquals(1.85, motive.promise().orElseThrow().speedup(), 0.1);
        assertTrue(motive.expectedPace() > 0.9, motive::toString);
        steering.runRound(crowded(NodeAvailability.OPEN));
        assertEquals(2, orders.size(), "moves in progress are counted");
    }

    @Test
    void outlookSaysWhyNothingMovesAndWhichProcessWouldLeaveForMemory() {
        setReport(report("n2", 4, NodeAvailability.OPEN, List.of(), List.of()));
        runTwoRounds(crowded(NodeAvailability.OPEN));
        assertEquals("no other node has idle CPUs", steering.outlook(_ -> true).obstacle());

        setIdleReports("n2");
        runTwoRounds(report("n1", 4, NodeAvailability.OPEN, List.of(), List.of()));
        assertEquals(
                "Fulcrum does not manage the busy programs",
                steering.outlook(_ -> true).obstacle());

        runTwoRounds(crowdedBy(home(11), home(12, new ProcessTerms(ProcessTerms.Kind.NORMAL, false))));
        LoadOutlook outlook = steering.outlook(_ -> true);
        assertEquals(List.of("n1:11", "n2"), List.of(outlook.nextToLeave(), outlook.target()));
        assertEquals(List.of(), orders);
    }

    @Test
    void processThatLeavesOnAnotherOrderMakesRoom() {
        setIdleReports("n2", "n3");
        HomeReport departing = Reports.home("n1", 13)
                .uid(1000)
                .demand(1)
                .residency(Residency.DEPARTING)
                .build();
        runTwoRounds(crowdedBy(home(11), home(12), departing));
        assertEquals(List.of(), orders);

        runTwoRounds(crowdedBy(home(11), home(12), home(13)));
        assertEquals(1, orders.size());
    }

    /**
     * The listener also receives rounds without any process to decide about. Without these rounds, nobody could find
     * out later which nodes were idle.
     */
    @Test
    void listenerReceivesEachDecisionRound() {
        List<Situation> situations = new ArrayList<>();
        List<Decision> decided = new ArrayList<>();
        Steering steeringWithListener = steering(Optional.of((situation, decisions) -> {
            situations.add(situation);
            decided.addAll(decisions);
        }));
        setIdleReports("n2", "n3");
        steeringWithListener.runRound(report("n1", 0, NodeAvailability.OPEN, List.of(), List.of()));
        assertEquals(2, situations.getFirst().candidates().size());
        assertEquals(List.of(), situations.getFirst().processes());
        NodeReport own = crowded(NodeAvailability.OPEN);
        setReport(own);
        steeringWithListener.runRound(own);
        clock.addAndGet(parameters.residencyMillis() + 1);
        steeringWithListener.runRound(own);
        assertEquals(3, situations.size());
        assertEquals(4, situations.getLast().processes().size());
        assertEquals(orders.size(), decided.size());
        assertTrue(!decided.isEmpty());
    }

    @Test
    void processWithoutAutomaticMovesIsNeitherMovedNorRecommended() {
        ProcessTerms notAutomatic = ProcessTerms.DEFAULT.with(ProcessTerms.Change.NOT_AUTOMATIC);
        setIdleReports("n2", "n3");
        runTwoRounds(crowdedBy(home(11, notAutomatic), home(12, notAutomatic), home(13, notAutomatic), home(14)));
        assertEquals(
                List.of(new ProcessKey("n1", 14)),
                orders.stream().map(OrderedMove::process).toList());
        assertTrue(steering.recommendations().isEmpty());
    }

    /** The terms that the home node reports for a process also apply on its host. */
    @Test
    void guestStaysIfItsHomeNodeForbidsAutomaticMoves() {
        HomeReport away = Reports.home("n1", 11)
                .uid(1000)
                .residency(Residency.AWAY)
                .terms(ProcessTerms.DEFAULT.with(ProcessTerms.Change.NOT_AUTOMATIC))
                .build();
        setReport(report("n2", 0, NodeAvailability.OPEN, List.of(away), List.of()));
        GuestReport guest =
                new GuestReport(new ProcessKey("n2", 11), 1, 50, 1, 600, GIB / 64, 700_000, CallTraffic.NONE);
        runTwoRounds(report("n1", 4, NodeAvailability.OPEN, List.of(home(12), home(13), home(14)), List.of(guest)));
        assertTrue(!orders.isEmpty());
        assertTrue(orders.stream().noneMatch(o -> o.process().home().equals("n2")), orders::toString);
    }

    @Test
    void overdueProcessLeavesFirstThenUrgentProcess() {
        ProcessTerms urgent = new ProcessTerms(ProcessTerms.Kind.URGENT, true);
        ProcessTerms overdue = new ProcessTerms(ProcessTerms.Kind.OVERDUE, true);
        setIdleReports("n2");
        runTwoRounds(crowdedBy(home(11), home(12), home(13, overdue), home(14, urgent)));
        List<Integer> moved = orders.stream().map(o -> o.process().pid()).toList();
        assertEquals(13, moved.getFirst(), "the overdue process makes room first: " + moved);
        assertTrue(moved.contains(14), () -> "the urgent process is the first to get a faster node: " + moved);
    }

    @Test
    void manualPolicyOnlyRecommendsMoves() throws Exception {
        parameters = Policy.parse("automation manual").parameters();
        setIdleReports("n2", "n3");
        runTwoRounds(crowded(NodeAvailability.OPEN));
        assertTrue(orders.isEmpty());
        Recommendation first = steering.recommendations().getFirst();
        assertEquals("n1", first.from());
        assertEquals("leaves a crowded node", first.cause());
        assertTrue(first.gainSeconds() > 1 && first.reasons().size() >= 3, first::toString);
        steering.runRound(report("n1", 0, NodeAvailability.OPEN, List.of(home(11)), List.of()));
        assertTrue(steering.recommendations().isEmpty(), "the move has no benefit any more");
    }

    @Test
    void nothingMovesToCordonedNodeOrFromDrainingNode() {
        setReport(report("n2", 0, NodeAvailability.of(NodeAvailability.State.CORDONED), List.of(), List.of()));
        runTwoRounds(crowded(NodeAvailability.OPEN));
        setIdleReports("n3");
        runTwoRounds(crowded(NodeAvailability.of(NodeAvailability.State.DRAINING)));
        assertTrue(orders.isEmpty(), orders::toString);
    }

    @Test
    void refusedProcessIsOfferedToAnotherNode() {
        setIdleReports("n2");
        runTwoRounds(crowded(NodeAvailability.OPEN));
        for (OrderedMove order : List.copyOf(orders)) {
            order.end().complete(new MoveResult.Refused(List.of(Reason.blocker("no-memory", "n2 has none"))));
        }
        int firstOrders = orders.size();
        setIdleReports("n2", "n3");
        steering.runRound(crowded(NodeAvailability.OPEN));
        assertTrue(orders.size() > firstOrders);
        for (OrderedMove order : orders.subList(firstOrders, orders.size())) {
            boolean refused = orders.subList(0, firstOrders).stream()
                    .anyMatch(before -> before.process().equals(order.process())
                            && before.to().equals(order.to()));
            assertTrue(!refused, order::toString);
        }
    }

    @Test
    void otherProcessesMoveInsteadOfThoseThatCannot() {
        setIdleReports("n2", "n3");
        runTwoRounds(crowded(NodeAvailability.OPEN));
        List<ProcessKey> first = orders.stream().map(OrderedMove::process).toList();
        for (OrderedMove order : List.copyOf(orders)) {
            order.end().complete(new MoveResult.Refused(List.of(Reason.blocker("traced", "a debugger has it"))));
        }
        steering.runRound(crowded(NodeAvailability.OPEN));
        List<ProcessKey> second = orders.subList(first.size(), orders.size()).stream()
                .map(OrderedMove::process)
                .toList();
        assertEquals(2, second.size());
        assertTrue(second.stream().noneMatch(first::contains), second::toString);
        clock.addAndGet(PeerEstimates.STAY_MILLIS + 1);
        assertTrue(estimates.stayReason(first.getFirst().toString()).isEmpty(), "the process may be tried again");
    }

    /**
     * Processes of the local site have priority over guests of other sites. For them, a node that is full of such
     * guests is as good as an idle node.
     */
    @Test
    void nodeFullOfForeignGuestsCountsAsIdle() {
        setReport(busyReport("n2", 0));
        runTwoRounds(crowded(NodeAvailability.OPEN));
        assertTrue(orders.isEmpty(), orders::toString);
        setReport(busyReport("n2", 4));
        runTwoRounds(crowded(NodeAvailability.OPEN));
        assertTrue(!orders.isEmpty());
    }

    private static NodeReport busyReport(String name, double foreignDemand) {
        NodeReading reading = new NodeReading(2, 2000, 1, 4, 4, 8 * GIB, 7 * GIB, 0, 0, 0, 0);
        return Reports.node(name).reading(reading).foreignDemand(foreignDemand).build();
    }

    @Test
    void busyNodeRefusesProcessThatMovesForSpeed() {
        steering.runRound(report("n1", 1.9, NodeAvailability.OPEN, List.of(), List.of()));
        Reservation.Request automaticRequest = request(1, 1.0);
        assertTrue(
                steering.refusal(automaticRequest).orElseThrow().contains("can run the process only at a pace"),
                automaticRequest::toString);
        assertTrue(steering.refusal(request(1, 0)).isEmpty(), "the process does not move for speed");
        Reservation.Request manualRequest = new Reservation.Request(
                automaticRequest.process(),
                1,
                GIB,
                0,
                new Reservation.Cpu(List.of(), List.of(), false),
                Optional.empty(),
                "a");
        assertTrue(steering.refusal(manualRequest).isEmpty(), "moves that people order are accepted at any pace");
    }

    @Test
    void processWithReservedPlaceCountsAsLoad() {
        steering.runRound(report("n1", 0.9, NodeAvailability.OPEN, List.of(), List.of()));
        assertTrue(steering.refusal(request(0, 1.0)).isEmpty(), "a preflight reserves no place");
        assertTrue(steering.refusal(request(1, 1.0)).isEmpty());
        assertTrue(steering.refusal(request(2, 1.0)).isPresent());
    }

    private static Reservation.Request request(long moveId, double promisedPace) {
        return new Reservation.Request(
                new ProcessKey("n2", (int) (500 + moveId)),
                moveId,
                GIB / 64,
                1000,
                new Reservation.Cpu(List.of(), List.of(), false),
                Optional.of(new MoveOrder.Motive(MoveCause.LOAD, "leaves a crowded node", promisedPace, 1)),
                "a");
    }

    @Test
    void nodeWithTooOptimisticReportsIsEstimatedBusier() {
        setIdleReports("n2");
        runTwoRounds(crowded(NodeAvailability.OPEN));
        OrderedMove sent = orders.getFirst();
        sent.end().complete(new MoveResult.Moved(new MoveCost("n1", "n2", 1, 1, 1)));
        clock.addAndGet(PaceFeedback.CHECK_AFTER_MILLIS + 1);
        // Node n2 reports that it is nearly idle, but the guest gets only a tenth of a processor.
        setReport(report(
                "n2",
                1,
                NodeAvailability.OPEN,
                List.of(),
                List.of(new GuestReport(sent.process(), 1, 10, 1, 1, GIB, 4_000, CallTraffic.NONE))));
        double before = estimates.known("n1", rows).getFirst().node().load();
        steering.runRound(crowded(NodeAvailability.OPEN));
        assertTrue(estimates.known("n1", rows).getFirst().node().load() > before + 1);
    }

    private static NodeReport crowdedWith(HomeReport process) {
        return report("n1", 6, NodeAvailability.OPEN, List.of(process), List.of());
    }

    @ParameterizedTest
    @CsvSource({"1, 5000", "2, 10000", "4, 40000", "1000, 600000"})
    void eachHomecomingDoublesTheStayAtHome(int homecomings, long stayMillis) {
        setIdleReports("n2");
        steering.runRound(crowdedWith(home(11)));
        clock.addAndGet(1_000);
        NodeReport own = crowdedWith(Reports.home("n1", 11)
                .demand(1)
                .cpuSeconds(600)
                .homecomings(homecomings)
                .build());
        steering.runRound(own);
        clock.addAndGet(stayMillis - 1);
        steering.runRound(own);
        assertEquals(List.of(), orders);
        clock.incrementAndGet();
        steering.runRound(own);
        assertEquals(1, orders.size());
    }

    /** The process uses no CPU time. Its demand comes from waiting for a processor after each wake-up. */
    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.4})
    void waitingProcessDoesNotMakeRoomOnAFullNode(double demand) {
        setIdleReports("n2");
        runTwoRounds(crowdedWith(
                Reports.home("n1", 11).demand(demand).cpuSeconds(600).build()));
        assertEquals(List.of(), orders);
    }

    @Test
    void scriptStaysAlthoughItWaitsForAProcessor() throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "while :; do seq 300000 >/dev/null; done").start();
        try {
            int pid = (int) shell.pid();
            Await.until(
                    "children have worked", () -> ProcStat.of(pid).orElseThrow().childTicks() > 20);
            setIdleReports("n2");
            new ScriptWatch(estimates).update(crowdedWith(home(pid)));
            runTwoRounds(crowdedWith(home(pid)));
            assertEquals(List.of(), orders);
            runTwoRounds(crowdedWith(home(pid)));
            assertEquals(1, orders.size(), "the process moves when no further children are seen");
        } finally {
            shell.destroyForcibly();
        }
    }

    @Test
    void filesAreComparedWithAnotherSiteOnlyIfTheProcessMayMoveThere() {
        setIdleReports("n2");
        setReport(Reports.node("n3").site("b").build());
        ScriptedEngine engine = new ScriptedEngine("n1", 0, new AllWelcome());
        engine.missingFileBytes.putAll(Map.of("n2", 2 * GIB, "n3", GIB));
        for (boolean otherSites : new boolean[] {false, true}) {
            ProcessTerms terms = new ProcessTerms(ProcessTerms.Kind.NORMAL, true, otherSites);
            new FileSurvey(inputs(), engine)
                    .update(crowdedWith(Reports.home("n1", 11)
                            .demand(1)
                            .aliveMillis(1_000)
                            .terms(terms)
                            .build()));
            Await.until(
                    "the files are compared",
                    () -> estimates.missingFileBytes(new ProcessKey("n1", 11)) == (otherSites ? GIB : 2 * GIB));
        }
    }

    @Test
    void youngProcessStaysUntilOtherNodesHaveItsLibraries() {
        setIdleReports("n2");
        ScriptedEngine engine = new ScriptedEngine("n1", 0, new AllWelcome());
        FileSurvey survey = new FileSurvey(inputs(), engine);
        Reports.HomeBuilder process = Reports.home("n1", 11).demand(1).cpuSeconds(1);
        for (long missing : new long[] {2 * GIB, 0}) {
            engine.missingFileBytes.put("n2", missing);
            NodeReport own =
                    crowdedWith(process.aliveMillis(missing > 0 ? 1_000 : 2_000).build());
            Await.until("the files are compared", () -> {
                survey.update(own);
                return estimates.missingFileBytes(new ProcessKey("n1", 11)) == missing;
            });
            runTwoRounds(own);
            assertEquals(missing > 0 ? 0 : 1, orders.size());
        }
    }

    @Test
    void nodeThatRefusedBecauseOfItsLoadIsAskedAgainWithNewerFigures() {
        setIdleReports("n2");
        runTwoRounds(crowdedWith(home(11)));
        orders.getFirst().end().complete(new MoveResult.Refused(List.of(Reason.blocker("unwelcome", "n2 is busy"))));
        steering.runRound(crowdedWith(home(11)));
        assertEquals(1, orders.size());
        clock.addAndGet(Steering.AVERAGE_MILLIS);
        steering.runRound(crowdedWith(home(11)));
        assertEquals(2, orders.size());
    }
}
