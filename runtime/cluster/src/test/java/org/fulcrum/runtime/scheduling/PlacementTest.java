package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.RankCounters;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.core.balance.SentProcesses;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.AllWelcome;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Places real programs of node n1, which has one core. No program really moves. */
class PlacementTest {
    private static final long GIB = 1L << 30;
    private static final CpuFeatures AVX2 = CpuFeatures.of(List.of("avx2"));
    private static final String BUSY_LOOP = "while :; do :; done";

    /** More steps than a program needs to be offered to each node of these tests. */
    private static final int STEPS = 10;

    /** CPU time of a busy program between two steps. */
    private static final long TICKS_PER_STEP = 2;

    private final List<MemberTable.Row<NodeReport>> rows = new CopyOnWriteArrayList<>();
    private final List<OrderedMove> orders = new CopyOnWriteArrayList<>();
    private final List<String> fullNodes = new CopyOnWriteArrayList<>();
    private final List<Process> programs = new ArrayList<>();
    private final ScriptedEngine engine = new ScriptedEngine("n1", 0, new AllWelcome());
    private final AtomicLong clock = new AtomicLong(1_000_000);
    private final AtomicLong placementNanos = new AtomicLong(1);
    private final PeerEstimates estimates = new PeerEstimates(clock::get);
    private volatile boolean movesNeverEnd;
    private volatile String refusalCode = "no-memory";
    private volatile Parameters parameters = policy("manual");
    private final BalanceInputs inputs = new BalanceInputs(
            "n1",
            () -> rows,
            () -> parameters,
            new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
            estimates);
    private final Placement placement =
            new Placement(inputs, engine, new ProcessSender(new Orders(), estimates), placementNanos::get);

    private record OrderedMove(ProcessKey process, String to, MoveOrder order) {}

    /** Stores the ordered moves. Full nodes refuse each program. */
    private final class Orders implements MoveOrders {
        @Override
        public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
            orders.add(new OrderedMove(process, node, order));
            if (movesNeverEnd) {
                return new CompletableFuture<>();
            }
            return CompletableFuture.completedFuture(
                    fullNodes.contains(node)
                            ? new MoveResult.Refused(List.of(Reason.blocker(refusalCode, node + " is full")))
                            : new MoveResult.Moved(new MoveCost("n1", node, 1, 1, 1)));
        }

        @Override
        public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
            throw new AssertionError("placement orders moves without a preflight");
        }
    }

    private static Parameters policy(String automation) {
        try {
            return Policy.NONE.with("automation", automation).parameters();
        } catch (InvalidLineException wrong) {
            throw new AssertionError(wrong);
        }
    }

    @AfterEach
    void stopAll() {
        placement.close();
        programs.forEach(Process::destroyForcibly);
    }

    private static HomeReport home(int pid, double demand, long aliveMillis) {
        return Reports.home("n1", pid).demand(demand).aliveMillis(aliveMillis).build();
    }

    private void setReport(String name, double demand, List<HomeReport> homes) {
        setReport(name, demand, AVX2, homes);
    }

    private void setReport(String name, double demand, CpuFeatures cpu) {
        setReport(name, demand, cpu, List.of());
    }

    private void setReport(String name, double demand, CpuFeatures cpu, List<HomeReport> homes) {
        NodeReading reading = new NodeReading(1, 2000, 1, demand, demand, 8 * GIB, 7 * GIB, 0, 0, 0, 0);
        NodeReport report =
                Reports.node(name).reading(reading).homes(homes).cpu(cpu).build();
        rows.removeIf(row -> row.name().equals(name));
        rows.add(new MemberTable.Row<>(name, report, 100));
    }

    private void setReport(String name, double demand) {
        setReport(name, demand, AVX2);
    }

    /** Starts a managed program without a launcher, so the program itself runs from the start. */
    private ProcessKey start(ProcessTerms.Change terms, String script) throws IOException, OperatorException {
        Process program = new ProcessBuilder("sh", "-c", script).start();
        programs.add(program);
        return engine.register((int) program.pid(), 0, terms);
    }

    private ProcessKey start(String script) throws IOException, OperatorException {
        return start(ProcessTerms.Change.NONE, script);
    }

    /**
     * Starts a shell that acts as a launcher, and reports it to the placement. Then closes the input of the shell. The
     * shell waits for this, so that the placement cannot take the program for the launcher. Returns when the program
     * sleeps.
     */
    private ProcessKey launch(ProcessTerms.Change terms, boolean requested) throws IOException, OperatorException {
        ProcessKey key = start(terms, "read line; exec sleep 60");
        placement.launched(key, requested);
        programs.getLast().getOutputStream().close();
        awaitSleep(key);
        return key;
    }

    private ProcessKey startSleeper() throws IOException, OperatorException {
        ProcessKey key = start("exec sleep 60");
        awaitSleep(key);
        return key;
    }

    private static void awaitSleep(ProcessKey key) {
        Await.until(
                key + " sleeps",
                () -> ProcFs.executable(key.pid()).orElse("").endsWith("/sleep")
                        && ProcFs.state(key.pid()).equals(Optional.of('S')));
    }

    /** Lets the placement decide about all programs that were launched. Their time for loading passes meanwhile. */
    private void decide() {
        placement.step();
        placementNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(PendingPlacement.MAX_LOADING_MILLIS));
        for (int i = 0; i < STEPS; i++) {
            placement.step();
        }
    }

    /** Lets the placement watch a busy program until it has used twice the CPU time that a placement requires. */
    private void decideWhileComputing(ProcessKey key) {
        for (int i = 0; i < STEPS; i++) {
            long ticks = ProcFs.cpuTicks(key.pid()) + TICKS_PER_STEP;
            Await.until(key + " computes", () -> ProcFs.cpuTicks(key.pid()) >= ticks);
            placement.step();
        }
    }

    private void manageBusyDescendant() throws IOException, OperatorException {
        ProcessKey key = start(BUSY_LOOP);
        placement.descendantManaged(key);
        decideWhileComputing(key);
    }

    private List<String> targets() {
        return orders.stream().map(OrderedMove::to).sorted().toList();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1", "1000000000, 0"})
    void onlyARankWithMuchTrafficIsLeftToItsPlanner(long sentBytes, int moves) throws Exception {
        parameters = policy("full");
        setReport("n1", 3);
        setReport("n2", 0);
        ProcessKey key = start(BUSY_LOOP);
        var traffic = Map.of(1, new RankCounters.Traffic(10, sentBytes));
        engine.setRank(new RankReading(key, 0, new RankCounters(new Address("n1", 7, 9), 0, 2, 0, 0, 0, traffic)));
        Await.until(key + " has started", () -> PendingPlacement.totalMillis(key) > 300);
        placement.descendantManaged(key);
        decideWhileComputing(key);
        assertEquals(moves, orders.size());
    }

    /** This test uses the thread of the placement. The other tests take its steps themselves. */
    @Test
    void requestedPlacementIgnoresThePolicy() throws Exception {
        setReport("n1", 2);
        setReport("n2", 0);
        placement.start();
        ProcessKey key = launch(ProcessTerms.Change.NOT_AUTOMATIC, true);
        Await.until("the move is ordered", () -> {
            placementNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(5));
            return !orders.isEmpty();
        });
        assertEquals(key, orders.getFirst().process());
        MoveOrder.Motive motive = orders.getFirst().order().motive().orElseThrow();
        assertTrue(motive.reason().matches("is placed when it starts: n1 had .*, and n2 was idle"), motive::reason);
        assertTrue(motive.expectedPace() > 0.9, motive::toString);
    }

    /** The reports of the nodes do not change during this test. */
    @Test
    void programsThatStartTogetherGoToDifferentNodes() throws Exception {
        setReport("n1", 1);
        Stream.of("n2", "n3", "n4").forEach(name -> setReport(name, 0));
        for (int i = 0; i < 3; i++) {
            launch(ProcessTerms.Change.NONE, true);
        }
        decide();
        assertEquals(List.of("n2", "n3", "n4"), targets());
    }

    /** When one program has left, the other one has the processor of its home node for itself. */
    @Test
    void programStaysAtHomeIfMoveHasNoBenefit() throws Exception {
        setReport("n1", 0);
        setReport("n2", 0);
        launch(ProcessTerms.Change.NONE, true);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n2"), targets());
    }

    /** A report contains averages over 3 s. They still include a part of the programs that have just left. */
    @Test
    void onlyRemainingProgramsCountAsLoadAtHome() throws Exception {
        setReport("n2", 0.5);
        ProcessKey moved = startSleeper();
        ProcessKey remaining = startSleeper();
        setReport("n1", 1, List.of(home(moved.pid(), 1, 3_000), home(remaining.pid(), 0, 3_000)));
        engine.homes.replaceAll(
                p -> p.key().equals(moved) ? ScriptedEngine.process("n1", moved.pid(), 0, "n2", Optional.empty()) : p);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of(), orders, "the home node is idle");
        setReport("n1", 1, List.of(home(moved.pid(), 1, 300), home(remaining.pid(), 1, 3_000)));
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n2"), targets());
    }

    /** The first program still runs at home while its move is being prepared. */
    @Test
    void leavingProgramCountsAsLoadOfItsTargetOnly() throws Exception {
        movesNeverEnd = true;
        parameters = policy("partial");
        setReport("n1", 2);
        setReport("n2", 0);
        manageBusyDescendant();
        assertEquals(List.of("n2"), targets());
        setReport("n1", 0);
        manageBusyDescendant();
        assertEquals(List.of("n2"), targets(), "the second program has the home node for itself");
        clock.addAndGet(2 * SentProcesses.SETTLE_MILLIS);
        setReport("n3", 0);
        manageBusyDescendant();
        assertEquals(List.of("n2", "n3"), targets());
    }

    /** The new programs are not included in any report yet. */
    @Test
    void newProgramCountsAsLoadOnlyIfItComputes() throws Exception {
        setReport("n1", 0);
        setReport("n2", 0);
        startSleeper();
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of(), orders);
        start(BUSY_LOOP);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n2"), targets());
    }

    @Test
    void policyPlacesOnlyComputingProgramsThatMayMove() throws Exception {
        parameters = policy("partial");
        setReport("n1", 3);
        setReport("n2", 0);
        ProcessKey forbidden = start(ProcessTerms.Change.NOT_AUTOMATIC, BUSY_LOOP);
        placement.descendantManaged(forbidden);
        placement.descendantManaged(startSleeper());
        ProcessKey busy = start(BUSY_LOOP);
        placement.descendantManaged(busy);
        decideWhileComputing(forbidden);
        decideWhileComputing(busy);
        assertEquals(List.of(busy), orders.stream().map(OrderedMove::process).toList());
    }

    @Test
    void manualPolicyPlacesNoProgramWithoutRequest() throws Exception {
        setReport("n1", 3);
        setReport("n2", 0);
        manageBusyDescendant();
        ProcessKey launched = start("read line; exec awk 'BEGIN { for (;;) {} }'");
        placement.launched(launched, false);
        programs.getLast().getOutputStream().close();
        decideWhileComputing(launched);
        assertEquals(List.of(), orders);
    }

    @Test
    void refusedProgramIsOfferedToAtMostThreeNodes() throws Exception {
        setReport("n1", 4);
        Stream.of("n2", "n3", "n4", "n5", "n6").forEach(name -> setReport(name, 0));
        fullNodes.addAll(List.of("n2", "n3", "n4", "n5", "n6"));
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n2", "n3", "n4"), targets());
    }

    /** The runtime of a target may itself cause a short load, for example while it compiles its code. */
    @Test
    void programThatWasRefusedBecauseOfLoadIsOfferedAgain() throws Exception {
        refusalCode = "unwelcome";
        setReport("n1", 4);
        Stream.of("n2", "n3", "n4", "n5").forEach(name -> setReport(name, 0));
        fullNodes.addAll(List.of("n2", "n3", "n4", "n5"));
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(4, orders.size());
        fullNodes.clear();
        clock.addAndGet(2 * Steering.AVERAGE_MILLIS);
        decide();
        assertEquals(5, orders.size());
    }

    @Test
    void decisionToStayIsRepeatedOnceAfterOtherMoves() throws Exception {
        setReport("n1", 2);
        setReport("n2", 0);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(1, orders.size());
        setReport("n2", 5);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        setReport("n2", 1);
        clock.addAndGet(2 * Steering.AVERAGE_MILLIS);
        decide();
        assertEquals(2, orders.size());
        setReport("n2", 5);
        clock.addAndGet(2 * Steering.AVERAGE_MILLIS);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        setReport("n2", 0);
        decide();
        assertEquals(2, orders.size(), "a decision with settled figures is final");
    }

    /** The program needs avx2, like all programs of the test engine. */
    @Test
    void nodesWithoutNeededCpuFeaturesAreSkipped() throws Exception {
        setReport("n1", 4);
        setReport("n2", 0, CpuFeatures.NONE);
        setReport("n3", 1);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n3"), targets());
    }

    @Test
    void newProgramsOfAnotherNodeCountBeforeItsAverageShowsThem() throws IOException, OperatorException {
        setReport("n1", 3);
        setReport(
                "n2",
                0.4,
                List.of(
                        Reports.home("n2", 1).demand(1).aliveMillis(1_200).build(),
                        Reports.home("n2", 2).demand(0).aliveMillis(0).build()));
        setReport("n3", 1.6);
        launch(ProcessTerms.Change.NONE, true);
        decide();
        assertEquals(List.of("n3"), orders.stream().map(OrderedMove::to).toList());
    }
}
