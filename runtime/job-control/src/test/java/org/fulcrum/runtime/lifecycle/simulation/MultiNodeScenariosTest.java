package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.reboot.RebootUnderTest;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates drains, rolling reboots and crashes under a job on n1 and n2. */
class MultiNodeScenariosTest {
    private static UserJob start(VirtualCluster cluster) {
        UserJob job = cluster.submit(2, false, 0);
        cluster.time.run(15_000);
        return job;
    }

    private static SlurmJob inSlurm(VirtualCluster cluster, UserJob job) {
        return cluster.slurm.model.report(job.slurmId);
    }

    private static UserJob startBesideQueue(VirtualCluster cluster) {
        UserJob job = start(cluster);
        IntStream.range(0, 20).forEach(_ -> cluster.slurm.type("sbatch", "--exclude=n1", "--wrap=exec sleep 28800"));
        cluster.time.run(2_000);
        return job;
    }

    @Test
    void storedJobKeepsItsOtherNodeFromTheQueue() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = startBesideQueue(cluster);
            RebootWatch reboot = cluster.reboot(new RebootOrder(List.of("n1"), 1, true, ""));

            assertTrue(cluster.time.runUntil(60_000, () -> reboot.plan().hasEnded()));
            assertEquals(
                    List.of(1L, "n1,n2"),
                    List.of(
                            reboot.plan().count(RebootStage.DONE),
                            inSlurm(cluster, job).nodeList()));
            assertTrue(job.running().stream().anyMatch(part -> part.machine.name.equals("n1")));
            new Recovery(cluster, () -> true).await();
        }
    }

    @Test
    void roomOfANodeThatStaysOffIsGivenUp() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = startBesideQueue(cluster);
            cluster.machine("n1").bootMillis = 9_000_000;
            RebootWatch unusedReboot = cluster.reboot(new RebootOrder(List.of("n1"), 1, true, ""));

            cluster.time.run(RebootUnderTest.KEEP_SECONDS * 1000L - 10_000);
            assertEquals(List.of(inSlurm(cluster, job).reservation()), cluster.slurm.model.leftovers());
            cluster.time.run(40_000);
            assertEquals(List.of(), cluster.slurm.model.leftovers());
        }
    }

    @Test
    void placeholderOfADeadDaemonGoesAlthoughItsDrainHasEnded() {
        try (VirtualCluster cluster = new VirtualCluster(1, 2, true)) {
            UserJob unusedJob = start(cluster);
            cluster.machine("n1").setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), false)));
            cluster.time.run(5_000);
            assertEquals(List.of("fulcrum-room-n1"), cluster.slurm.model.leftovers());

            cluster.machine("n1").setDrain(Optional.empty());
            cluster.machine("n1").killDaemon(1_000);
            cluster.time.run(5_000);
            assertEquals(List.of(), cluster.slurm.model.leftovers());
        }
    }

    @Test
    void renamedPlaceholderIsCancelledAndReplaced() {
        try (VirtualCluster cluster = new VirtualCluster(1, 2, true)) {
            UserJob job = start(cluster);
            cluster.machine("n1").setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), false)));
            cluster.time.run(5_000);
            String id = Integer.toString(Integer.parseInt(job.slurmId) + 1);
            assertEquals("PENDING", cluster.slurm.model.report(id).state());

            cluster.slurm.type("scontrol", "update", "JobId=" + id, "JobName=mine");
            assertTrue(cluster.time.runUntil(
                    5_000, () -> cluster.slurm.model.report(id).isOver()));
            assertTrue(cluster.time.runUntil(
                    120_000, () -> cluster.slurm.model.leftovers().contains("fulcrum-room-n1")));
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void storedJobWaitsAheadOfTheQueueOnlyWithThePlugin(boolean hasPlugin) {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            if (!hasPlugin) {
                cluster.slurm.model.removePlugin();
            }
            UserJob job = startBesideQueue(cluster);
            RebootWatch unusedReboot = cluster.reboot(new RebootOrder(List.of("n1"), 1, true, ""));

            assertTrue(cluster.time.runUntil(
                    60_000, () -> Ticket.of(inSlurm(cluster, job)).isPresent()));
            Ticket ticket = Ticket.of(inSlurm(cluster, job)).orElseThrow();
            assertEquals(List.of(hasPlugin, hasPlugin), List.of(ticket.goesFirst(), ticket.keptSeconds() != 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, n1", "true, n2", "false, n1", "false, n2"})
    void protectedJobRestartsOnceAfterAPowerFailure(boolean hasSlurm, String node) {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, hasSlurm)) {
            UserJob job = cluster.submit(2, true, 0);
            cluster.time.run(15_000);
            cluster.machine(node).powerOff(100_000);

            new Recovery(cluster, () -> true).await();
            assertEquals(
                    List.of(false, List.of(1, 1)),
                    List.of(
                            job.isExcused,
                            job.running().stream().map(part -> part.restarts).toList()));
        }
    }

    private static void assertStartsAgain(VirtualCluster cluster, UserJob job) {
        job.mayStartAgain = true;
        assertTrue(cluster.time.runUntil(300_000, () -> job.hasStartedAgain));
        assertEquals(List.of(), job.running());
        assertFalse(cluster.store.has(job.id));
    }

    /** The second part was running, and is in no image. */
    @Test
    void scriptStartsAgainAfterAPowerFailureAtTheStartOfItsProtection() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(2, true, 0);
            cluster.atFaultPoint = (machine, point) -> {
                if (machine.name.equals("n1") && point == JobFaultPoint.JOB_STORED) {
                    machine.powerOff(100_000);
                }
            };

            assertStartsAgain(cluster, job);
        }
    }

    /** The failed resume gives the image a later epoch. */
    @Test
    void scriptStartsAgainAfterAPreemptionDuringItsFirstResume() {
        try (VirtualCluster cluster = new VirtualCluster(1, 4, true)) {
            UserJob job = cluster.submit(2, true, 0);
            cluster.onceAt(JobFaultPoint.JOB_TAKEN, "n1", machine -> {
                cluster.slurm.model.preempt(job.slurmId, 0);
                machine.storeSilentUntil = cluster.time.millis() + 6_000;
            });

            assertStartsAgain(cluster, job);
        }
    }

    /** The proxy of the next allocation decides by the ticket, because its daemon is dead. */
    @Test
    void scriptStartsAgainIfItsLoneFirstPartArrivesWithoutADaemon() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(2, true, 0);
            cluster.onceAt(JobFaultPoint.JOB_STORED, "n1", machine -> {
                cluster.machine("n2").killDaemon(90_000);
                machine.powerOff(300_000);
            });

            assertStartsAgain(cluster, job);
        }
    }

    /** The daemon of the first part has restarted, and no longer knows that the second part is getting its guard. */
    @Test
    void hibernationDoesNotLoseAPartThatIsGettingItsGuard() {
        for (long delayMillis = 4_000; delayMillis < 7_000; delayMillis += 100) {
            try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
                UserJob job = cluster.submit(2, true, 0);
                cluster.atFaultPoint = (machine, _) -> {
                    cluster.atFaultPoint = (_, _) -> {};
                    cluster.machine("n1").killDaemon(1_000);
                    machine.storeSilentUntil = cluster.time.millis() + 4_000;
                };
                cluster.time.run(delayMillis);
                cluster.move(job.running().getFirst(), Job.STORAGE);

                new Recovery(cluster, () -> true).await();
                assertEquals(2, job.running().size());
            }
        }
    }

    /** With four nodes, the job has room elsewhere. */
    @ParameterizedTest
    @CsvSource({"2, 1, 2, 'n1,n2'", "2, 2, 1, 'n1,n2'", "4, 2, 1, 'n3,n4'"})
    void jobPausesOnceIfItsNodesMayRebootTogether(int nodes, int atOnce, int pauses, String lastNodes) {
        try (VirtualCluster cluster = new VirtualCluster(1, nodes, true)) {
            UserJob job = start(cluster);
            RebootWatch reboot = cluster.reboot(new RebootOrder(List.of("n1", "n2"), atOnce, true, ""));

            assertTrue(cluster.time.runUntil(120_000, () -> reboot.plan().hasEnded()));
            new Recovery(cluster, () -> true).await();
            assertEquals(
                    List.of(pauses, lastNodes),
                    List.of(
                            inSlurm(cluster, job).restarts(),
                            inSlurm(cluster, job).nodeList()));
        }
    }

    /**
     * A leader stores its plan only after important changes, but each of its steps raises the version of the copies.
     */
    @Test
    void allNodesLearnTheEndOfARebootWhoseLeaderHasRestarted() {
        try (VirtualCluster cluster = new VirtualCluster(1, 4, false)) {
            cluster.machine("n1").bootMillis = 120_000;
            RebootWatch reboot = cluster.reboot(new RebootOrder(List.of("n1"), 1, false, ""));
            cluster.time.run(110_000);

            cluster.machine("n4").killDaemon(1_000);

            assertTrue(cluster.time.runUntil(
                    120_000,
                    () -> cluster.machine("n4").rebootPlans.readAll().getFirst().hasEnded()));
            cluster.time.run(10_000);
            assertTrue(reboot.hasEnded());
            assertEquals(
                    List.of(true, true, true, true),
                    cluster.machines.stream()
                            .map(machine ->
                                    machine.rebootPlans.readAll().getFirst().hasEnded())
                            .toList());
        }
    }
}
