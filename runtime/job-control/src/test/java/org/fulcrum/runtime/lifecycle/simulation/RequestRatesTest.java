package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/** Counts the requests of large simulated sites. */
class RequestRatesTest {
    private static void assertRate(long maxPerSecond, long count, long seconds, String kind) {
        assertTrue(count > 0 && count <= maxPerSecond * seconds, kind + ": " + count / seconds + " per second");
    }

    @Test
    void waitingPartsFloodNeitherSlurmNorTheSite() {
        try (VirtualCluster cluster = new VirtualCluster(1, 1_000, true)) {
            UserJob job = cluster.submit(64, false, 0);
            cluster.time.run(1_000);
            cluster.atFaultPoint = (_, point) -> {
                if (point == SlurmFaultPoint.SLURM_RELEASED) {
                    cluster.minTransferMillis = 25_000;
                }
            };
            cluster.move(job.running().getFirst(), "n100");
            assertTrue(cluster.time.runUntil(60_000, () -> job.copies.size() > 64));
            cluster.time.run(2_000);
            cluster.slurmRequests = 0;
            cluster.nodeRequests = 0;
            cluster.storeReads = 0;

            cluster.time.run(16_000);

            assertRate(15, cluster.slurmRequests, 16, "Slurm");
            assertRate(4_000, cluster.nodeRequests, 16, "nodes");
            assertRate(100, cluster.storeReads, 16, "storage");
            assertTrue(cluster.time.runUntil(20_000, () -> !job.running().isEmpty()));
            assertTrue(cluster.time.runUntil(2_000, () -> job.copies.size() == 128), "the first part wakes the others");
        }
    }

    @Test
    void tenThousandStoredJobsWaitQuietlyForAFullSite() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            store(cluster, 10_000, true);
            cluster.time.run(180_000);

            assertEquals(
                    12,
                    cluster.jobs.values().stream()
                            .mapToInt(job -> job.running().size())
                            .sum());
            assertRate(2, cluster.nodeRequests, 180, "nodes");
            assertRate(700, cluster.storeReads, 180, "storage");
        }
    }

    @Test
    void idleNodesOfALargeSiteRarelyListTheStoredJobs() {
        try (VirtualCluster cluster = new VirtualCluster(1, TestRun.quickOrFull(100, 1_000), false)) {
            store(cluster, TestRun.quickOrFull(2_000, 10_000), false);
            // Each daemon lists once at its start. Simultaneous listings would not fit into the test's memory.
            for (int i = 0; i < cluster.machines.size(); i++) {
                cluster.machines.get(i).killDaemon(250L * i);
            }
            cluster.time.run(250L * cluster.machines.size() + 60_000);
            cluster.storeReads = 0;
            cluster.time.run(400_000);

            assertRate(1_500, cluster.storeReads, 400, "storage");
            assertEquals(0, cluster.nodeRequests);
        }
    }

    private static void store(VirtualCluster cluster, int count, boolean resumesAutomatically) {
        for (int i = 0; i < count; i++) {
            UserJob job = new UserJob(i, 1, false);
            cluster.jobs.put(job.id, job);
            JobCopy former = new JobCopy(
                    job,
                    new VirtualMachine(cluster, "gone"),
                    new Job(job.id, "", "sh", UserJob.UID, "ann", 0, 1, 1, 0, 0, ""));
            cluster.store.create(job.id + "-1", ImageLease.STORED).write(former, resumesAutomatically);
        }
    }
}
