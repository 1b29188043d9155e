package org.fulcrum.runtime.node.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the order, the targets and the retries of a drain of jobs. */
class JobDrainTest {
    private static final JobDrainOrder PLAIN = new JobDrainOrder(false, Optional.empty(), false);
    private static final NodeReading IDLE = new NodeReading(2, 0, 1, 0, 0, 1L << 33, 1L << 33, 0, 0, 0, 0);

    private final ScriptedJobMoves moves = new ScriptedJobMoves();
    private final Shell shell = new Shell();
    private final List<Runnable> started = new ArrayList<>();
    private final AtomicLong clockMillis = new AtomicLong();
    private final JobRegistry registry;
    private final List<JobMover.EndedOrder> ended = new ArrayList<>();
    private final JobMover mover;
    private final JobDrain drain;

    JobDrainTest(@TempDir Path directory) throws IOException {
        registry = new JobRegistry(directory, moves, "", _ -> "ann", _ -> {}, (_, record) -> record.run());
        registry.start();
        moves.onLeft = registry::left;
        JobTargets targets = new JobTargets(() -> Stream.of("n2", "n3")
                .map(name -> new JobTargets.Candidate(name, IDLE, false))
                .toList());
        mover = new JobMover(registry, moves, _ -> moves, targets, new JobMoveTimes(Stream::empty), ended::add);
        drain = new JobDrain(mover, started::add, clockMillis::get);
    }

    @AfterEach
    void close() {
        registry.close();
        shell.close();
    }

    private String newJob() throws Exception {
        return registry.findOrCreate(shell.start("sleep 60 & echo $!"), "", "sleep")
                .id();
    }

    private void step() {
        drain.startMoves(PLAIN, "root@n1");
        started.forEach(Runnable::run);
        started.clear();
    }

    @Test
    void fourJobsLeaveAtOnceAndSpreadOverTargets() throws Exception {
        for (int i = 0; i < 5; i++) {
            newJob();
        }
        step();
        assertEquals(List.of("n2", "n3", "n2", "n3"), moves.targets);
        step();
        assertEquals(List.of(), registry.running());
    }

    @Test
    void refusalOfTargetLeadsToNextTarget() throws Exception {
        newJob();
        moves.refusalByNode.put("n2", Reason.blocker("no-memory", "full"));

        step();
        assertEquals(List.of("n2", "n3"), moves.targets);
    }

    @Test
    void drainTakesTheTargetOfItsPlan() throws Exception {
        newJob();
        moves.refusalByNode.put("n2", Reason.blocker("no-memory", "full"));
        assertEquals(
                "n3", drain.plan(PLAIN, JobTargets.RebootTurn.NONE).getFirst().to());
        moves.refusalByNode.clear();
        step();
        assertEquals(List.of("n3"), moves.targets);
    }

    @Test
    void obstacleOfJobIsListedAndTriedAgainLater() throws Exception {
        String id = newJob();
        moves.refusalByNode.put("n2", Reason.blocker("device", "uses a device"));
        step();
        step();
        assertEquals(List.of("n2"), moves.targets);
        assertEquals(Optional.of("refused: uses a device"), drain.obstacle(id));

        moves.refusalByNode.clear();
        clockMillis.set(1_000);
        step();
        assertEquals(List.of(), registry.running());
    }

    @Test
    void warningAboutJobThatHasLeftOutlastsANewOrder() throws Exception {
        String id = newJob();
        moves.refusalByNode.put("n2", Reason.warning("job-scratch", "/tmp/old stays behind"));
        step();
        drain.reset();

        assertEquals(List.of(), registry.running());
        assertEquals(List.of("job " + id + ": /tmp/old stays behind"), drain.warnings());
        assertEquals(List.of(moves.refusalByNode.get("n2")), ended.getFirst().warnings());
    }

    @Test
    void deadlinePrefersMostComputedTimePerByte() {
        JobSize large = new JobSize(1000, 1, 500);
        JobSize valuable = new JobSize(100, 1, 400);
        JobSize young = new JobSize(10, 1, 1);

        assertEquals(
                List.of(valuable, large, young),
                Stream.of(young, large, valuable)
                        .sorted(JobDrain.precedence(new JobDrainOrder(false, Optional.of(Instant.MAX), false)))
                        .toList());
    }

    @Test
    void jobWithoutRoomIsStoredWithOneEvent() throws Exception {
        newJob();
        List.of("n2", "n3").forEach(node -> moves.refusalByNode.put(node, Reason.blocker("no-memory", "full")));

        drain.startMoves(new JobDrainOrder(false, Optional.empty(), true), "root@n1");
        started.forEach(Runnable::run);

        assertEquals(
                List.of(Job.STORAGE + " moved"),
                ended.stream().map(end -> end.target() + " " + end.outcome()).toList());
    }

    @ParameterizedTest
    @CsvSource({"'', n2", "n1 n2, n3", "n4 n1 n2, n4"})
    void planOfARebootAvoidsLaterNodesAndUsesThePreviousOne(String order, String target) throws Exception {
        JobTargets targets = new JobTargets(() -> Stream.of(2, 3, 4)
                .map(load -> new JobTargets.Candidate(
                        "n" + load, new NodeReading(2, load, 1, load, load, 1L << 33, 1L << 33, 0, 0, 0, 0), false))
                .toList());
        JobDrain planner = new JobDrain(
                new JobMover(registry, moves, _ -> moves, targets, mover.times(), ended::add),
                started::add,
                clockMillis::get);
        newJob();

        assertEquals(
                target,
                planner.plan(PLAIN, JobTargets.RebootTurn.of("n1", List.of(order.split(" ", -1))))
                        .getFirst()
                        .to());
    }
}
