package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets Slurm fail to start a job in its new allocation. The job's processes must survive. */
class LaunchFailureScenariosTest {
    private static UserJob moveToN2(VirtualCluster cluster, Set<String> failingNodes) {
        UserJob job = cluster.submit(1, false, 0);
        cluster.time.run(15_000);
        cluster.slurm.failingNodes.addAll(failingNodes);
        cluster.move(job.running().getFirst(), "n2");
        return job;
    }

    private static void awaitAnswer(VirtualCluster cluster) {
        assertTrue(cluster.time.runUntil(120_000, cluster.orders.getLast()::isDone));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_000, 20_000})
    void jobReturnsToItsNodeIfItFailsOnTheTarget(int daemonDownMillis) {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            if (daemonDownMillis > 0) {
                cluster.onceAt(SlurmFaultPoint.SLURM_RELEASED, machine -> machine.killDaemon(daemonDownMillis));
            }
            UserJob job = moveToN2(cluster, Set.of("n2"));
            awaitAnswer(cluster);

            new Recovery(cluster, () -> true).await();
            assertEquals(
                    List.of("n1"),
                    job.copies.stream().map(copy -> copy.machine.name).toList());
        }
    }

    @Test
    void jobSurvivesADaemonThatDiesAtAnyTimeAfterTheFailure() {
        for (int millis = 0; millis < 6_000; millis += 50) {
            try (VirtualCluster cluster = new VirtualCluster(millis, 3, true)) {
                UserJob job = moveToN2(cluster, Set.of("n2"));
                cluster.time.run(millis);
                cluster.machine("n1").killDaemon(2_000);

                new Recovery(cluster, () -> true).await();
                assertEquals(List.of(job.copies.getFirst()), job.running());
            }
        }
    }

    @Test
    void jobIsStoredIfItFailsOnBothNodesAndResumesLater() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = moveToN2(cluster, Set.of("n1", "n2"));
            awaitAnswer(cluster);
            assertTrue(cluster.store.has(job.id));

            cluster.slurm.failingNodes.clear();
            cluster.resume(job.id, cluster.machine("n3"));

            new Recovery(cluster, () -> true).await();
            assertEquals(1, job.running().size());
        }
    }

    @Test
    void jobThatCannotBeStoredWaitsFrozenUntilItsLaunchSucceeds() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = moveToN2(cluster, Set.of("n1", "n2"));
            cluster.store.silentUntil = cluster.time.millis() + 400_000;
            cluster.time.run(300_000);
            assertTrue(job.copies.getFirst().isAlive && job.copies.getFirst().isSuspended);

            cluster.slurm.failingNodes.clear();

            new Recovery(cluster, () -> true).await();
            assertEquals(List.of(job.copies.getFirst()), job.running());
        }
    }
}
