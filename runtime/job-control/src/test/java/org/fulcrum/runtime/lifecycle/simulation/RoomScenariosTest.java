package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/** A job that needs a whole node waits, while each node has one small job. */
class RoomScenariosTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private static VirtualCluster fragmented(long seed, int nodes, SlurmRules.Mode mode) {
        VirtualCluster cluster = new VirtualCluster(seed, nodes, true);
        cluster.slurmRules = new SlurmRules(
                false,
                false,
                Duration.ZERO,
                Set.of(),
                SlurmRules.Timeouts.DEFAULT,
                new SlurmRules.Defragmentation(mode, WAIT));
        List<UserJob> jobs = IntStream.range(0, 2 * nodes)
                .mapToObj(_ -> cluster.submit(1, false, 0))
                .toList();
        cluster.time.run(5_000);
        IntStream.range(0, nodes).forEach(node -> cluster.finish(jobs.get(2 * node)));
        return cluster;
    }

    private static String submitWide(VirtualCluster cluster) {
        return cluster.slurm.type("sbatch", "--cpus-per-task=2", "--time=60", "--wrap=exec sleep 3000");
    }

    private static boolean runs(VirtualCluster cluster, String id) {
        return cluster.slurm.model.report(id).isRunning();
    }

    private static <R> R ask(VirtualCluster cluster, JobRequest<R> request) {
        CompletableFuture<R> answer = cluster.machine("n2")
                .daemon()
                .orElseThrow()
                .call(daemon -> daemon.lifecycle.carryOut(request, VirtualCluster.ADMINISTRATOR));
        assertTrue(cluster.time.runUntil(120_000, answer::isDone));
        return answer.join();
    }

    private static List<RoomDecision.State> states(VirtualCluster cluster) {
        return ask(cluster, new JobRequest.ListRooms(true)).stream()
                .map(RoomDecision::state)
                .toList();
    }

    private static int migrations(VirtualCluster cluster) {
        return cluster.jobs.values().stream()
                .mapToInt(job -> cluster.slurm.model.report(job.slurmId).restarts())
                .sum();
    }

    @Test
    void recommendedPlanWaitsForAPerson() {
        try (VirtualCluster cluster = fragmented(1, 2, SlurmRules.Mode.RECOMMEND)) {
            String wide = submitWide(cluster);
            cluster.time.run(300_000);
            assertEquals(List.of(RoomDecision.State.RECOMMENDED), states(cluster));
            assertEquals(0, migrations(cluster));

            assertEquals(
                    RoomDecision.State.WAITING,
                    ask(cluster, new JobRequest.MakeRoom(wide, true)).state());
            cluster.time.run(15_000);
            assertTrue(runs(cluster, wide));
            assertEquals(List.of(RoomDecision.State.STARTED), states(cluster));
        }
    }

    @Test
    void jobsThatWouldBeStoredOrCannotMigrateStay() {
        try (VirtualCluster cluster = fragmented(1, 3, SlurmRules.Mode.ON)) {
            List<UserJob> small = cluster.jobs.values().stream()
                    .filter(job -> !job.isFinished)
                    .toList();
            small.getFirst().usesSrun = true;
            small.get(1).hasObstacle = true;
            String wide = submitWide(cluster);

            assertTrue(cluster.time.runUntil(120_000, () -> runs(cluster, wide)));
            assertEquals(
                    List.of(1, 1, 2),
                    small.stream().map(job -> job.copies.size()).toList());
        }
    }

    @Test
    void plannerPausesIfAnotherJobTakesTheRoom() {
        try (VirtualCluster cluster = fragmented(1, 2, SlurmRules.Mode.ON)) {
            String wide = submitWide(cluster);
            assertTrue(cluster.time.runUntil(120_000, () -> migrations(cluster) == 1));
            cluster.slurm.type("sbatch", "--priority=5000", "--wrap=exec sleep 3000");
            cluster.time.run(200_000);

            assertFalse(runs(cluster, wide));
            assertEquals(List.of(RoomDecision.State.UNUSED), states(cluster));
        }
    }

    @Test
    void rollingRebootGetsNoPlan() {
        try (VirtualCluster cluster = fragmented(1, 5, SlurmRules.Mode.RECOMMEND)) {
            cluster.slurm.type("sbatch", "--nodes=2", "--cpus-per-task=2", "--time=60", "--wrap=exec sleep 3000");
            cluster.time.run(60_000);
            assertEquals(List.of(RoomDecision.State.RECOMMENDED), states(cluster));

            cluster.reboot(new RebootOrder(List.of("n3", "n4", "n5"), 1, false, ""));
            cluster.time.run(10_000);
            assertEquals(List.of(), states(cluster));
        }
    }

    /** No reservation outlives its plan, and no job is stored without a fault. */
    @Test
    void roomIsMadeDespiteFaults() {
        for (long number = 0; number < TestRun.quickOrFull(60, 1_000); number++) {
            long seed = TestRun.seed() + number;
            try (VirtualCluster cluster = fragmented(seed, 2 + Math.floorMod(seed, 4), SlurmRules.Mode.ON)) {
                try {
                    runSchedule(cluster, seed % 3 != 0);
                } catch (AssertionError violation) {
                    throw new AssertionError(
                            "seed " + seed + "\n" + String.join("\n", cluster.time.trace()), violation);
                }
            }
        }
    }

    private static void runSchedule(VirtualCluster cluster, boolean hasFault) {
        List<String> wide = IntStream.range(0, cluster.machines.size() / 2)
                .mapToObj(_ -> submitWide(cluster))
                .toList();
        if (hasFault) {
            cluster.time.after(cluster.between(30_000, 55_000), () -> fault(cluster));
        }
        assertFalse(cluster.time.runUntil(
                400_000, () -> !hasFault && !cluster.store.of("").isEmpty()));
        new Recovery(cluster, () -> true).await();
        if (!hasFault) {
            assertTrue(wide.stream().allMatch(id -> runs(cluster, id)));
            assertEquals(wide.size(), migrations(cluster));
        }
        assertEquals(
                List.of(),
                cluster.slurm.model.leftovers().stream()
                        .filter(name -> name.contains("defrag"))
                        .toList());
    }

    private static void fault(VirtualCluster cluster) {
        VirtualMachine machine = cluster.machines.get(cluster.between(0, 2));
        long millis = cluster.between(500, 70_000);
        switch (cluster.between(0, 5)) {
            case 0 -> machine.killDaemon(millis);
            case 1 -> machine.cutOff(millis);
            case 2 -> cluster.slurm.downUntil = cluster.time.millis() + millis;
            case 3 -> cluster.slurm.slowUntil = cluster.time.millis() + millis;
            default ->
                cluster.jobs.values().stream()
                        .filter(job -> !job.isFinished)
                        .findFirst()
                        .ifPresent(cluster::finish);
        }
    }
}
