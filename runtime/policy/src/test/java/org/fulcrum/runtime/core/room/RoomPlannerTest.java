package org.fulcrum.runtime.core.room;

import static org.fulcrum.runtime.core.room.QueueState.NEVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoomPlannerTest {
    private static final long NOW = 100_000;
    private static final Resources SIZE = new Resources(8, 800);

    private final RoomPlanner planner = new RoomPlanner(RoomPlanner.DEFAULT_WAIT);

    private static Demand demand(int nodes, int cpus, long mebibytes) {
        BitSet all = new BitSet();
        all.set(0, 64);
        return new Demand(nodes, new Resources(cpus, mebibytes), false, all);
    }

    private static QueueState.Running running(String id, int cpus, long mebibytes) {
        return new QueueState.Running(id, demand(1, cpus, mebibytes), 0, 2 * NOW, false, true);
    }

    private static QueueState.Node node(List<QueueState.Booking> bookings, QueueState.Running... jobs) {
        Resources free = SIZE;
        for (QueueState.Running job : jobs) {
            free = free.minus(job.demand().perNode());
        }
        return new QueueState.Node("", SIZE, free, List.of(jobs), bookings);
    }

    private static QueueState.Node node(QueueState.Running... jobs) {
        return node(List.of(), jobs);
    }

    private static QueueState.Waiting wide(String id, int user, long waited) {
        return new QueueState.Waiting(id, 5, user, demand(1, 8, 100), NOW - waited, NEVER, 7_200);
    }

    private List<String> moves(QueueState.Waiting job, QueueState.Node... nodes) {
        return planner.plan(new QueueState(NOW, List.of(nodes), List.of(job))).stream()
                .flatMap(plan -> plan.moves().stream())
                .map(move -> move.job().id() + ">" + move.to())
                .toList();
    }

    @Test
    void emptiestNodeIsClearedIntoTheFullest() {
        assertEquals(
                List.of("a>2"),
                moves(wide("w", 1, 300), node(running("b", 3, 1)), node(running("a", 1, 1)), node(running("c", 6, 1))));
    }

    @Test
    void jobThatFitsAlreadyGetsNoPlan() {
        assertEquals(List.of(), moves(wide("w", 1, 300), node(running("a", 1, 1)), node()));
    }

    @ParameterizedTest
    @CsvSource({
        "600, 3600, false, 300, 3600, 1",
        "599, 3600, false, 300, 3600, 0",
        "600, 3599, false, 300, 3600, 0",
        "3599, 3600, true, 300, 3600, 0",
        "3600, 3600, true, 300, 3600, 1",
        "600, 3600, false, 299, 3600, 0",
        "600, 3600, false, 300, 3599, 0"
    })
    void onlyAWorthwhileMigrationIsPlanned(long ran, long left, boolean hasMoved, long waited, long gain, int count) {
        QueueState.Running job = new QueueState.Running("a", demand(1, 1, 1), NOW - ran, NOW + left, hasMoved, true);
        QueueState.Waiting waiting = new QueueState.Waiting("w", 0, 1, demand(1, 8, 1), NOW - waited, NOW + gain, 60);

        assertEquals(count, moves(waiting, node(job), node(job)).size());
    }

    @Test
    void noEarlierJobOrReservationIsDelayed() {
        QueueState.Running small = running("a", 1, 1);
        QueueState.Running large = running("b", 5, 1);
        QueueState.Waiting job = wide("w", 1, 300);

        assertEquals(List.of(), moves(job, node(small), node(List.of(new QueueState.Booking(-1, NOW + 7_199)), large)));
        assertEquals(
                List.of("b>0"), moves(job, node(small), node(List.of(new QueueState.Booking(4, NOW + 7_200)), large)));
        assertEquals(List.of("a>1"), moves(job, node(small), node(List.of(new QueueState.Booking(6, NOW)), large)));
    }

    @Test
    void laterJobIsHelpedAfterAnHourIfItIsTheFirstOfItsUser() {
        List<QueueState.Node> nodes = List.of(node(running("a", 1, 1)), node(running("b", 1, 1)));
        QueueState.Waiting huge = new QueueState.Waiting("huge", 0, 1, demand(2, 8, 1), 0, NEVER, 60);
        List<QueueState.Waiting> queue =
                List.of(huge, wide("same", 1, 9_000), wide("new", 2, 3_599), wide("old", 3, 3_600));

        assertEquals(
                "old",
                planner.plan(new QueueState(NOW, nodes, queue))
                        .orElseThrow()
                        .job()
                        .id());
    }

    @Test
    void pauseDoublesWithEachUnusedRoom() {
        QueueState.Node node = node(running("a", 1, 1));

        assertEquals(Duration.ofMinutes(5), planner.noteUnusedRoom("v", NOW - 1_000));
        assertEquals(List.of(), moves(wide("v", 1, 300), node, node));
        assertEquals(1, moves(wide("w", 1, 300), node, node).size());
        assertEquals(Duration.ofMinutes(10), planner.noteUnusedRoom("x", NOW - 599));
        assertEquals(List.of(), moves(wide("w", 1, 300), node, node));
        planner.noteStart();
        assertEquals(Duration.ofMinutes(5), planner.noteUnusedRoom("x", NOW));
    }

    @Test
    void eachMoveFitsInItsTurnAndThenTheJobFits() {
        SplittableRandom random = new SplittableRandom(TestRun.seed());
        int plans = 0;
        for (int round = 0; round < 2_000; round++) {
            List<QueueState.Node> nodes = IntStream.range(0, random.nextInt(2, 9))
                    .mapToObj(index -> node(IntStream.range(0, random.nextInt(1, 5))
                            .mapToObj(count -> running(index + "." + count, random.nextInt(1, 3), random.nextInt(200)))
                            .toArray(QueueState.Running[]::new)))
                    .toList();
            Demand demand = demand(random.nextInt(1, 4), random.nextInt(4, 9), random.nextInt(800));
            Optional<RoomPlan> plan = planner.plan(
                    new QueueState(NOW, nodes, List.of(new QueueState.Waiting("w", 0, 1, demand, 0, NEVER, 60))));
            if (plan.isPresent()) {
                plans++;
                assertWorks(plan.get(), nodes);
            }
        }
        assertTrue(plans > 200, plans + " plans");
    }

    private static void assertWorks(RoomPlan plan, List<QueueState.Node> nodes) {
        List<Resources> free =
                new ArrayList<>(nodes.stream().map(QueueState.Node::free).toList());
        for (RoomPlan.Move move : plan.moves()) {
            Resources share = move.job().demand().perNode();
            assertTrue(free.get(move.to()).covers(share) && !plan.nodes().contains(move.to()), plan::toString);
            free.set(move.to(), free.get(move.to()).minus(share));
            free.set(move.from(), free.get(move.from()).plus(share));
        }
        Demand demand = plan.job().demand();
        assertEquals(demand.nodeCount(), plan.nodes().size());
        assertTrue(plan.nodes().stream().allMatch(node -> free.get(node).covers(demand.perNode())), plan::toString);
    }
}
