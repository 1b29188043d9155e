package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that reach their time limit on a site with {@code slurm.timeout=store}. */
class TimeoutScenariosTest {
    private static final long LIMIT_MILLIS = 180_000;
    private static final Duration EXPIRY = Duration.ofMinutes(30);

    private static VirtualCluster site(long seed, Duration minimum, long userBudgetBytes) {
        VirtualCluster cluster = new VirtualCluster(seed, 3, true);
        cluster.slurmRules = new SlurmRules(
                false,
                false,
                Duration.ZERO,
                Set.of(),
                new SlurmRules.Timeouts(true, minimum, EXPIRY, Long.MAX_VALUE, userBudgetBytes),
                SlurmRules.Defragmentation.DEFAULT);
        return cluster;
    }

    private static VirtualCluster site(long seed) {
        return site(seed, Duration.ZERO, Long.MAX_VALUE);
    }

    private static UserJob start(VirtualCluster cluster, int parts, boolean isProtected) {
        UserJob job = cluster.submit(parts, isProtected, 0);
        cluster.slurm.type("scontrol", "update", "JobId=" + job.slurmId, "TimeLimit=" + LIMIT_MILLIS / 60_000);
        return job;
    }

    /** Returns the final state in Slurm. The job must get all of its time, and at most one extension. */
    private static String awaitEnd(VirtualCluster cluster, UserJob job) {
        cluster.time.run(LIMIT_MILLIS - 1_000 - cluster.time.millis());
        assertEquals(job.parts, job.running().size(), () -> trace(cluster));
        assertTrue(cluster.time.runUntil(12 * 60_000, () -> report(cluster, job).isOver()), () -> trace(cluster));
        assertTrue(
                cluster.time.runUntil(
                        5 * 60_000,
                        () -> cluster.machines.stream()
                                .allMatch(machine -> machine.answers()
                                        && machine.requeues.byName().isEmpty())),
                () -> trace(cluster));
        assertEquals(List.of(), job.copies.stream().filter(copy -> copy.isAlive).toList(), () -> trace(cluster));
        return report(cluster, job).state();
    }

    private static String trace(VirtualCluster cluster) {
        return String.join("\n", cluster.time.trace());
    }

    private static SlurmJob report(VirtualCluster cluster, UserJob job) {
        return cluster.slurm.model.report(job.slurmId);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true"})
    void jobTimesOutAndContinuesAsANewSlurmJob(int parts, boolean isProtected) {
        try (VirtualCluster cluster = site(1)) {
            UserJob job = start(cluster, parts, isProtected);
            String first = job.slurmId;

            assertEquals("TIMEOUT", awaitEnd(cluster, job));
            assertTrue(cluster.time.millis() < LIMIT_MILLIS + 30_000, () -> trace(cluster));
            assertTrue(job.partIds().stream().allMatch(cluster.store::has), () -> trace(cluster));
            cluster.resume(job.id, cluster.machine("n3"));
            assertTrue(cluster.time.runUntil(60_000, () -> job.running().size() == parts), () -> trace(cluster));
            assertEquals("TIMEOUT", cluster.slurm.model.report(first).state());
            assertEquals(LIMIT_MILLIS / 60_000, report(cluster, job).times().limitMinutes());
            assertTrue(cluster.time.runUntil(
                    2 * LIMIT_MILLIS, () -> report(cluster, job).isOver()));
            assertTrue(cluster.store.has(job.id), () -> trace(cluster));
        }
    }

    @Test
    void jobThatFinishesInItsLastSecondsCompletes() {
        try (VirtualCluster cluster = site(1)) {
            UserJob job = start(cluster, 1, false);
            cluster.time.after(LIMIT_MILLIS - 500, () -> cluster.finish(job));

            assertEquals("COMPLETED", awaitEnd(cluster, job));
            assertFalse(cluster.store.has(job.id));
        }
    }

    @Test
    void imageExpiresWithAllItsParts() {
        try (VirtualCluster cluster = site(1)) {
            UserJob job = start(cluster, 2, false);
            assertEquals("TIMEOUT", awaitEnd(cluster, job));

            cluster.time.run(EXPIRY.toMillis() - 60_000);
            assertTrue(cluster.store.has(job.id));
            cluster.time.run(120_000);
            assertFalse(job.partIds().stream().anyMatch(cluster.store::has));
        }
    }

    @Test
    void imageOutlastsItsExpiryWhileItsNewJobWaits() {
        try (VirtualCluster cluster = site(1)) {
            UserJob job = start(cluster, 1, false);
            assertEquals("TIMEOUT", awaitEnd(cluster, job));
            for (int i = 0; i < 2 * cluster.machines.size(); i++) {
                cluster.slurm.type("sbatch", "--wrap=exec sleep " + 2 * EXPIRY.toSeconds());
            }
            cluster.resume(job.id, cluster.machine("n2"));

            assertTrue(cluster.time.runUntil(
                    3 * EXPIRY.toMillis(), () -> !job.running().isEmpty()));
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 1000000000000, false", "0, 1, false", "0, 1000000000000, true"})
    void shortOrLargeOrSelfHandlingJobTimesOutUntouched(long minimumMinutes, long budgetBytes, boolean hasHandler) {
        try (VirtualCluster cluster = site(1, Duration.ofMinutes(minimumMinutes), budgetBytes)) {
            cluster.jobsHandleSigterm = hasHandler;
            UserJob job = start(cluster, 1, false);

            assertEquals("TIMEOUT", awaitEnd(cluster, job));
            assertFalse(cluster.store.has(job.id));
            assertTrue(job.copies.getFirst().isSignalled);
            assertEquals("", report(cluster, job).adminComment());
        }
    }

    @Test
    void jobTimesOutDespiteAFault() {
        Set<Boolean> outcomes = new TreeSet<>();
        for (long number = 0; number < TestRun.quickOrFull(60, 1_000); number++) {
            long seed = TestRun.seed() + number;
            try (VirtualCluster cluster = site(seed)) {
                UserJob job = start(cluster, cluster.between(1, 3), false);
                cluster.time.after(LIMIT_MILLIS + cluster.between(-25_000, 5_000), () -> fault(cluster, job));

                assertEquals("TIMEOUT", awaitEnd(cluster, job), () -> "seed " + seed + "\n" + trace(cluster));
                outcomes.add(cluster.store.has(job.id));
                if (cluster.store.has(job.id)) {
                    cluster.time.run(100_000);
                    cluster.resume(job.id, cluster.machine("n3"));
                    assertTrue(
                            cluster.time.runUntil(60_000, () -> job.running().size() == job.parts),
                            () -> "seed " + seed + "\n" + trace(cluster));
                }
            }
        }
        assertEquals(Set.of(false, true), outcomes);
    }

    private static void fault(VirtualCluster cluster, UserJob job) {
        long millis = cluster.between(500, 70_000);
        switch (cluster.between(0, 5)) {
            case 0 -> cluster.machine("n1").killDaemon(millis);
            case 1 -> cluster.store.silentUntil = cluster.time.millis() + millis;
            case 2 -> cluster.slurm.downUntil = cluster.time.millis() + millis;
            case 3 -> cluster.slurm.slowUntil = cluster.time.millis() + millis;
            default -> job.hasObstacle = job.running().size() == job.parts;
        }
    }
}
