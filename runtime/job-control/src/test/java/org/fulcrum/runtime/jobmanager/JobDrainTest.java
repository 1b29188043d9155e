package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes;
import org.fulcrum.runtime.lifecycle.rules.DrainRule;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.work.ManualWork;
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
    private final ManualWork work = new ManualWork();
    private final JobController controller = new JobController(work, work);
    private final AtomicReference<JobDrainOrder> ordered = new AtomicReference<>(PLAIN);
    private final JobRegistry registry;
    private final List<JobMover.EndedOrder> ended = new ArrayList<>();
    private final JobMover mover;
    private final JobDrain drain;

    JobDrainTest(@TempDir Path directory) throws IOException {
        registry = new JobRegistry(directory, moves, "", _ -> "ann", _ -> {}, controller);
        registry.start();
        moves.onLeft = registry::left;
        JobTargets targets = new JobTargets(
                work,
                () -> Stream.of("n2", "n3")
                        .map(name -> new SiteNodes.Candidate(name, IDLE, false))
                        .toList(),
                _ -> false);
        SiteNodes site = (SiteNodes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SiteNodes.class}, (_, method, _) -> {
                    throw new AssertionError("the drain has called " + method);
                });
        JobPorts ports = new JobPorts(
                "n1",
                work,
                work,
                controller,
                new Observations(work),
                moves,
                registry,
                site,
                Optional.empty(),
                () -> Optional.ofNullable(ordered.get()));
        mover = new JobMover(ports, _ -> moves, targets, new JobMoveTimes(Stream::empty), ended::add);
        drain = new JobDrain(mover, () -> "root@n1");
        drain.start();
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
        drain.observe();
        work.runRound();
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
                "n3",
                drain.plan(PLAIN, JobTargets.RebootTurn.NONE, id -> id)
                        .getFirst()
                        .to());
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
        assertEquals(List.of(new NodeNeed(NodeNeed.Kind.JOB, id, "refused: uses a device")), drain.needs(true));

        moves.refusalByNode.clear();
        work.sleep(Duration.ofSeconds(1));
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
        assertEquals(
                List.of(moves.refusalByNode.get("n2")),
                ended.getFirst().result().orElseThrow().warnings());
    }

    @Test
    void deadlinePrefersMostComputedTimePerByte() {
        JobSize large = new JobSize(1000, 1, 500);
        JobSize valuable = new JobSize(100, 1, 400);
        JobSize young = new JobSize(10, 1, 1);

        assertEquals(
                List.of(valuable, large, young),
                Stream.of(young, large, valuable).sorted(DrainRule.bySize(true)).toList());
    }

    @Test
    void jobWithoutRoomIsStoredWithOneEvent() throws Exception {
        newJob();
        List.of("n2", "n3").forEach(node -> moves.refusalByNode.put(node, Reason.blocker("no-memory", "full")));

        ordered.set(new JobDrainOrder(false, Optional.empty(), true));
        step();

        assertEquals(
                List.of(Job.STORAGE + " moved"),
                ended.stream().map(end -> end.target() + " " + end.outcome()).toList());
    }

    @ParameterizedTest
    @CsvSource({"'', n2", "n1 n2, n3", "n4 n1 n2, n4"})
    void planOfARebootAvoidsLaterNodesAndUsesThePreviousOne(String order, String target) throws Exception {
        JobTargets targets = new JobTargets(
                work,
                () -> Stream.of(2, 3, 4)
                        .map(load -> new SiteNodes.Candidate(
                                "n" + load,
                                new NodeReading(2, load, 1, load, load, 1L << 33, 1L << 33, 0, 0, 0, 0),
                                false))
                        .toList(),
                _ -> false);
        JobDrain planner = new JobDrain(
                new JobMover(mover.ports(), _ -> moves, targets, mover.times(), ended::add), () -> "root@n1");
        newJob();

        assertEquals(
                target,
                planner.plan(PLAIN, JobTargets.RebootTurn.of("n1", List.of(order.split(" ", -1))), id -> id)
                        .getFirst()
                        .to());
    }
}
