package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeAvailability.Order;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.guest.pending.CallTotals;
import org.fulcrum.runtime.move.AllWelcome;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDrainTest {
    private static final Reason STOPPED = Reason.blocker("stopped", "it is stopped");

    private static final Reason NO_AVX = Reason.blocker("cpu-features", "the processor lacks avx");

    /** Name of a node whose processor is too old for all programs. Among equal nodes, a plan takes the first name. */
    private static final String OLD_NODE = "a-old";

    private static final long TIMEOUT_MILLIS = 60_000;

    @TempDir
    private Path directory;

    private final List<MemberTable.Row<NodeReport>> rows = new CopyOnWriteArrayList<>();
    private final ScriptedEngine engine = new ScriptedEngine("n1", 0, new AllWelcome());
    private final Map<ProcessKey, CompletableFuture<MoveResult>> startedMoves = new ConcurrentHashMap<>();
    private final Set<String> targets = ConcurrentHashMap.newKeySet();
    private final AtomicLong skippedNanos = new AtomicLong();
    private Optional<NodeDrain> lastDrain = Optional.empty();

    /** Moves end when the test completes their results. Process 13 cannot move. */
    private final MoveOrders moveOrders = new MoveOrders() {
        @Override
        public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
            targets.add(node);
            if (node.equals(OLD_NODE)) {
                return CompletableFuture.completedFuture(new MoveResult.RolledBack(NO_AVX));
            }
            return startedMoves.computeIfAbsent(process, p -> new CompletableFuture<>());
        }

        @Override
        public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
            List<Reason> reasons =
                    process.pid() == 13 ? List.of(STOPPED) : node.equals(OLD_NODE) ? List.of(NO_AVX) : List.of();
            return CompletableFuture.completedFuture(Verdict.of(reasons, 0, 0));
        }
    };

    private final BalanceInputs inputs = new BalanceInputs(
            "n1",
            () -> rows,
            () -> Parameters.DEFAULT,
            new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
            new PeerEstimates(() -> System.nanoTime() / 1_000_000));

    private NodeDrain newDrain() {
        NodeDrain drain = new NodeDrain(
                inputs,
                engine,
                new ProcessSender(moveOrders, inputs.estimates()),
                new AvailabilityFile(directory),
                () -> {},
                () -> System.nanoTime() + skippedNanos.get());
        lastDrain = Optional.of(drain);
        return drain;
    }

    @AfterEach
    void close() {
        lastDrain.ifPresent(NodeDrain::close);
    }

    private void addReport(String name, NodeAvailability availability) {
        NodeReading reading = new NodeReading(2, 2000, 1, 0, 0, 1L << 33, 1L << 32, -1, -1, -1, -1);
        NodeReport report =
                Reports.node(name).reading(reading).availability(availability).build();
        rows.add(new MemberTable.Row<>(name, report, 0));
    }

    private void addHomeProcesses(int... pids) {
        for (int pid : pids) {
            engine.homes.add(ScriptedEngine.process("n1", pid, 0, "n1", Optional.empty()));
        }
    }

    @Test
    void planSpreadsProgramsAndNamesThoseThatCannotMove() {
        addReport("n1", NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addReport("n3", NodeAvailability.OPEN);
        addReport("n4", NodeAvailability.OPEN.withState(State.CORDONED, 0, List.of()));
        addHomeProcesses(10, 11, 12, 13);
        engine.homes.add(ScriptedEngine.process("n1", 14, 0, "n3", Optional.empty()));
        DrainPlan plan = new DrainPreview(inputs, engine, moveOrders).plan();
        Set<String> planTargets = new HashSet<>();
        plan.departures().forEach(d -> planTargets.add(d.to()));
        assertEquals(Set.of("n2", "n3"), planTargets);
        assertEquals(3, plan.departures().size());
        assertEquals(
                List.of(new DrainPlan.BlockedProgram(new ProcessKey("n1", 13), "", "it is stopped")), plan.blocked());
        assertEquals(1, plan.deputies());
    }

    @Test
    void planMovesNothingIfThereIsNoOtherNode() {
        addReport("n1", NodeAvailability.OPEN);
        addHomeProcesses(10);
        DrainPlan plan = new DrainPreview(inputs, engine, moveOrders).plan();
        assertTrue(plan.departures().isEmpty());
        assertEquals(
                "no node that accepts it has a recent report and enough free memory for its 16.0 MiB",
                plan.blocked().getFirst().reason());
    }

    @Test
    void planChoosesAnotherTargetIfTheBestOneRefuses() {
        addReport("n1", NodeAvailability.OPEN);
        addReport(OLD_NODE, NodeAvailability.OPEN);
        addHomeProcesses(10, 11);
        DrainPreview preview = new DrainPreview(inputs, engine, moveOrders);
        assertEquals(
                List.of(NO_AVX.text(), NO_AVX.text()),
                preview.plan().blocked().stream()
                        .map(DrainPlan.BlockedProgram::reason)
                        .toList());
        addReport("n2", NodeAvailability.OPEN);
        assertEquals(
                List.of("n2", "n2"),
                preview.plan().departures().stream()
                        .map(DrainPlan.Departure::to)
                        .toList());
    }

    @Test
    void drainTriesAnotherTargetAfterAFailedMove() throws Exception {
        addReport("n1", NodeAvailability.OPEN);
        addReport(OLD_NODE, NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addHomeProcesses(10);
        NodeDrain drain = newDrain();
        drain.start();
        drain.changeAvailability(Order.DRAIN, "dust", "root@n2");
        Await.until("the program leaves", () -> startedMoves.size() == 1);
        assertEquals(Set.of(OLD_NODE, "n2"), targets);
    }

    @Test
    void drainMovesTwoProgramsAtOnceUntilNodeIsEmpty() throws Exception {
        addReport("n1", NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addHomeProcesses(10, 11, 12);
        NodeDrain drain = newDrain();
        drain.start();
        drain.changeAvailability(Order.DRAIN, "dust", "root@n2");
        Await.until("two programs leave", () -> startedMoves.size() == NodeDrain.MAX_IN_FLIGHT);
        assertEquals(State.DRAINING, drain.availability().state());
        assertEquals(3, drain.availability().remaining());
        assertTrue(engine.guestRefusal.orElseThrow().contains("by root@n2: dust"));
        Map.Entry<ProcessKey, CompletableFuture<MoveResult>> first =
                startedMoves.entrySet().iterator().next();
        first.getValue().complete(new MoveResult.RolledBack(STOPPED));
        Await.until(
                "the third program leaves",
                () -> startedMoves.size() == 3 && drain.availability().stuck().size() == 1);
        assertTrue(
                drain.availability().stuck().getFirst().startsWith(first.getKey() + ": "),
                drain.availability()::toString);
        engine.homes.clear();
        Await.until("the node is empty", () -> drain.availability().state() == State.DRAINED);
        assertEquals(Set.of("n2"), targets);
        addHomeProcesses(20);
        Await.until("the node is no longer empty", () -> drain.availability().state() == State.DRAINING);
        drain.changeAvailability(Order.OPEN, "", "root@n1");
        assertEquals(NodeAvailability.OPEN, drain.availability());
        assertTrue(engine.guestRefusal.isEmpty());
    }

    /**
     * The node's own programs stay. There is one attempt for each guest, even if the guest cannot move. The file keeps
     * the availability that was ordered before the stop.
     */
    @Test
    void stoppingNodeMovesOnlyItsGuestsAway() throws Exception {
        addReport("n1", NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addReport("n3", NodeAvailability.OPEN);
        addHomeProcesses(10);
        for (int pid = 20; pid < 23; pid++) {
            engine.guests.add(new Engine.GuestProcess(new ProcessKey("n2", pid), 100 + pid, CallTotals.NONE));
        }
        NodeDrain drain = newDrain();
        drain.start();
        drain.changeAvailability(Order.CORDON, "fan", "root@n2");
        CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> moveGuestsAway(drain));
        Await.until("two programs leave", () -> startedMoves.size() == NodeDrain.MAX_IN_FLIGHT);
        assertEquals("its daemon stops", drain.availability().reason());
        assertEquals(3, drain.availability().remaining());
        // The third move can start as soon as one of these two has ended. It must not end here, too.
        Map.copyOf(startedMoves).forEach((guest, end) -> {
            engine.guests.removeIf(g -> g.key().equals(guest));
            end.complete(new MoveResult.Ended());
        });
        Await.until("the third program leaves", () -> startedMoves.size() == 3);
        assertTrue(!stop.isDone());
        startedMoves.values().forEach(end -> end.complete(new MoveResult.RolledBack(STOPPED)));
        stop.get();
        assertTrue(startedMoves.keySet().stream().allMatch(guest -> guest.pid() >= 20));
        drain.close();
        assertEquals("fan", newDrain().availability().reason());
    }

    private static void moveGuestsAway(NodeDrain drain) {
        try {
            drain.moveGuestsAway(TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void nextMoveStartsAsSoonAsOneHasEnded() throws Exception {
        NodeDrain drain = orderDrainOf(10, 11, 12);
        assertEquals(NodeDrain.MAX_IN_FLIGHT, startedMoves.size());
        startedMoves.values().iterator().next().complete(new MoveResult.Moved(new MoveCost("n1", "n2", 1, 1, 1)));
        assertEquals(3, startedMoves.size(), drain.availability()::toString);
    }

    @Test
    void slowFailuresAreReportedAndDoNotKeepOtherProgramsWaiting() throws Exception {
        NodeDrain drain = orderDrainOf(10, 11, 12);
        skippedNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(NodeDrain.SLOW_MILLIS + 1));
        drain.check();
        assertEquals(
                List.of(
                        "n1:10: its move to n2 has taken more than 30 s",
                        "n1:11: its move to n2 has taken more than 30 s"),
                drain.availability().stuck());
        startedMoves.values().forEach(end -> end.complete(new MoveResult.RolledBack(STOPPED)));
        startedMoves.clear();
        skippedNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(NodeDrain.RETRY_MILLIS));
        drain.check();
        assertTrue(startedMoves.containsKey(new ProcessKey("n1", 12)), startedMoves::toString);
    }

    private NodeDrain orderDrainOf(int... pids) throws OperatorException {
        addReport("n1", NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addHomeProcesses(pids);
        NodeDrain drain = newDrain();
        drain.changeAvailability(Order.DRAIN, "dust", "root@n2");
        drain.check();
        return drain;
    }

    @Test
    void availabilitySurvivesRestartOfTheRuntime() throws Exception {
        newDrain().changeAvailability(Order.CORDON, "fan", "ada@n3");
        NodeAvailability restored = newDrain().availability();
        assertEquals(State.CORDONED, restored.state());
        assertEquals("fan", restored.reason());
        assertEquals("ada@n3", restored.orderedBy());
        assertTrue(engine.guestRefusal.isPresent());
    }

    @Test
    void unreadableAvailabilityFileCordonsTheNode() throws IOException {
        Files.writeString(directory.resolve("standing.properties"), "state=BROKEN\n");
        NodeAvailability restored = newDrain().availability();
        assertEquals(State.CORDONED, restored.state());
        assertEquals("itself", restored.orderedBy());
    }

    /** A restarted runtime reads its file before it has measured its node for the first time. */
    @Test
    void drainContinuesAfterRestartWhenOwnReportExists() throws Exception {
        newDrain().changeAvailability(Order.DRAIN, "dust", "root@n2");
        NodeDrain restarted = newDrain();
        restarted.check();
        assertEquals(State.DRAINING, restarted.availability().state());
        addReport("n1", NodeAvailability.OPEN);
        addReport("n2", NodeAvailability.OPEN);
        addHomeProcesses(10);
        restarted.check();
        assertEquals(1, startedMoves.size());
    }

    @Test
    void tooLongReasonIsRefused() {
        OperatorException refused = assertThrows(
                OperatorException.class,
                () -> newDrain()
                        .changeAvailability(Order.DRAIN, "x".repeat(NodeAvailability.MAX_REASON_CHARS + 1), "root@n1"));
        assertEquals("bad-request", refused.code());
    }

    @Test
    void jobsThatAreUnderWayCountButAreNotStuck() throws Exception {
        addReport("n1", NodeAvailability.OPEN);
        NodeDrain drain = newDrain();
        drain.setJobNeeds(() -> List.of(
                NodeNeed.waiting(NodeNeed.Kind.JOB, "j-a"),
                NodeNeed.moving("j-b"),
                new NodeNeed(NodeNeed.Kind.JOB, "j-c", "uses a GPU")));
        drain.changeAvailability(
                Order.DRAIN, "", "root@n1", Optional.of(new JobDrainOrder(false, Optional.empty(), false)));

        drain.check();

        assertEquals(3, drain.availability().remaining());
        assertEquals(List.of("job j-c: uses a GPU"), drain.availability().stuck());
    }

    @Test
    void freedJobStaysFreedAfterRestartOfTheRuntime() throws Exception {
        NodeDrain drain = newDrain();
        assertEquals(
                "not-drained",
                assertThrows(OperatorException.class, () -> drain.free("j-a")).code());
        drain.changeAvailability(
                Order.DRAIN, "", "root@n1", Optional.of(new JobDrainOrder(false, Optional.empty(), false)));
        drain.free("j-a");
        drain.free("n1:7");
        drain.close();

        assertEquals(Set.of("j-a", "n1:7"), newDrain().jobOrder().orElseThrow().freed());
    }
}
