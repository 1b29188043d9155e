package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.junit.jupiter.api.Test;

/** Simulates chosen orders of events, and checks times that random schedules leave open. */
class ScenariosTest {
    private static UserJob start(VirtualCluster cluster, int parts, boolean isProtected) {
        UserJob job = cluster.submit(parts, isProtected, 1);
        cluster.time.run(15_000);
        return job;
    }

    private static JobCopy first(UserJob job) {
        return job.running().getFirst();
    }

    private static void assertSurvives(VirtualCluster cluster, UserJob job) {
        cluster.time.run(1_000);
        new Recovery(cluster, () -> true).await();
        assertEquals(job.parts, job.running().size());
    }

    @Test
    void onlyItsOwnNodeResumesANewProtectedJobAtFirst() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            UserJob job = cluster.submit(1, true, 1);
            cluster.onceAt(JobFaultPoint.JOB_STORED, machine -> machine.cutOff(20_000));
            cluster.time.run(19_000);

            assertTrue(cluster.store.has(job.id));
            assertSurvives(cluster, job);
        }
    }

    @Test
    void jobRestartsSoonAfterAnOutageOfTheStorage() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            UserJob job = start(cluster, 1, true);
            cluster.store.silentUntil = cluster.time.millis() + 40_000;
            cluster.time.run(40_000);

            assertEquals(List.of(), job.running());
            assertTrue(cluster.time.runUntil(6_000, () -> job.copies.size() == 3));
        }
    }

    @Test
    void restartDoesNotWaitForTheDeadHome() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            UserJob job = start(cluster, 1, true);
            first(job).machine.powerOff(600_000);

            assertTrue(cluster.time.runUntil(
                    2 * VirtualStore.LEASE_MILLIS, () -> cluster.store.has(job.id) || job.copies.size() == 3));
            assertTrue(cluster.time.runUntil(VirtualSite.TIMEOUT_MILLIS / 2, () -> job.copies.size() == 3));
        }
    }

    @Test
    void moveIsAnsweredWhenAllPartsHaveResumed() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 2, false);
            cluster.minTransferMillis = 8_000;
            cluster.move(first(job), "n3");

            assertTrue(cluster.time.runUntil(120_000, cluster.orders.getLast()::isDone));
            assertEquals(
                    List.of(2L, 2L),
                    job.running().stream().map(copy -> copy.job.epoch()).toList());
        }
    }

    @Test
    void jobThatIsDrainedInItsGraceTimeKeepsItsTime() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.time.run(500);
            cluster.slurm.model.preempt(job.slurmId, 20);
            first(job).machine.setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), false)));

            assertSurvives(cluster, job);
        }
    }

    @Test
    void jobSurvivesIfItsDaemonIsDownAtTheEndOfTheGraceTime() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.onceAt(SlurmFaultPoint.SLURM_DETACHED, machine -> machine.killDaemon(20_000));
            cluster.slurm.model.preempt(job.slurmId, 10);

            assertSurvives(cluster, job);
        }
    }

    @Test
    void partWhoseResumeIsInDoubtPreventsTheNextRequeue() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 2, false);
            cluster.onceAt(
                    SlurmFaultPoint.SLURM_RESUMED,
                    _ -> cluster.onceAt(
                            JobFaultPoint.JOB_TAKEN,
                            machine -> machine.storeSilentUntil = cluster.time.millis() + 60_000));
            cluster.move(first(job), "n3");
            cluster.time.run(45_000);
            assertEquals(1, job.running().size());
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(10_000);

            assertEquals(1, cluster.slurm.model.report(job.slurmId).restarts());
            assertSurvives(cluster, job);
        }
    }

    @Test
    void cancellationEndsThePartsThatAreStillStored() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 2, false);
            cluster.onceAt(
                    SlurmFaultPoint.SLURM_RESUMED, _ -> cluster.machine("n3").killDaemon(60_000));
            cluster.move(first(job), "n3");
            cluster.time.run(40_000);
            assertTrue(cluster.store.has(job.partId(1)));
            cluster.slurm.type("scancel", job.slurmId);

            assertTrue(cluster.time.runUntil(60_000, () -> !cluster.store.has(job.partId(1))));
        }
    }

    @Test
    void imageOfACancelledJobStaysForADay() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(40_000);
            cluster.slurm.type("scancel", job.slurmId);
            assertTrue(cluster.time.runUntil(60_000, () -> !cluster.store.has(job.id)));
            VirtualStore.Image image = cluster.store.of(job.id).iterator().next();

            image.cancelledMillis -= StoreEntry.CANCELLED_AGE.toMillis() - 120_000;
            cluster.time.run(60_000);
            assertEquals(1, cluster.store.of(job.id).size());
            assertTrue(cluster.time.runUntil(
                    120_000, () -> cluster.store.of(job.id).isEmpty()));
        }
    }

    @Test
    void storedJobWaitsInTheQueueWhileTheCheckpointDirectoryFails() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(40_000);
            cluster.store.silentUntil = cluster.time.millis() + 600_000;
            cluster.slurm.type("scontrol", "release", job.slurmId);

            assertTrue(cluster.time.runUntil(
                    120_000, () -> cluster.slurm.model.report(job.slurmId).restarts() == 2));
            assertSurvives(cluster, job);
        }
    }

    @Test
    void cancellationEndsThePartsThatAFailedHandoverHasStored() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 2, false);
            cluster.onceAt(JobFaultPoint.JOB_STORED, machine -> machine.killDaemon(60_000));
            cluster.move(first(job), "n3");
            cluster.time.run(20_000);
            assertTrue(cluster.store.has(job.partId(1)));
            cluster.slurm.type("scancel", job.slurmId);

            assertTrue(cluster.time.runUntil(60_000, () -> !cluster.store.has(job.partId(1))));
        }
    }

    @Test
    void repeatedStepKeepsTheLimitThatAPersonHasSet() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            job.addedMinutes = 100;
            cluster.onceAt(SlurmFaultPoint.SLURM_QUEUED, machine -> {
                machine.killDaemon(500);
                cluster.slurm.type("scontrol", "update", "JobId=" + job.slurmId, "TimeLimit=220");
            });
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(30_000);

            assertSurvives(cluster, job);
        }
    }

    @Test
    void nextDaemonTakesNoCheckpointAfterTheSignalOfARequeue() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, true);
            cluster.minHandlerMillis = 25_000;
            first(job).machine.killDaemon(2_000);
            cluster.slurm.type("scontrol", "requeue", job.slurmId);

            assertSurvives(cluster, job);
        }
    }

    @Test
    void nextDaemonOfTheLeaderResumesThePartThatWasStoredAlone() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, false)) {
            UserJob job = start(cluster, 2, false);
            VirtualMachine leader = first(job).machine;
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(60);
            leader.killDaemon(20_000);
            cluster.time.run(19_000);
            assertEquals(
                    List.of(job.partId(1)),
                    job.partIds().stream().filter(cluster.store::has).toList());

            assertTrue(cluster.time.runUntil(30_000, leader.partTransfers.byName()::isEmpty));
            assertEquals(
                    List.of("n2", "n3"),
                    job.running().stream().map(copy -> copy.machine.name).toList());
        }
    }

    @Test
    void preemptedJobThatCannotBeStoredGetsSigterm() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            JobCopy copy = first(job);
            cluster.onceAt(SlurmFaultPoint.SLURM_DETACHED, machine -> {
                machine.killDaemon(20_000);
                job.hasObstacle = true;
            });
            cluster.slurm.model.preempt(job.slurmId, 10);

            assertTrue(cluster.time.runUntil(60_000, () -> !copy.isAlive));
            assertTrue(copy.isSignalled);
        }
    }

    @Test
    void jobThatCannotResumeLeavesItsAllocationAlthoughTheDaemonDies() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.move(first(job), Job.STORAGE);
            cluster.time.run(30_000);
            job.hasChangedFile = true;
            cluster.onceAt(SlurmFaultPoint.SLURM_GIVEN_UP, machine -> machine.killDaemon(2_000));
            cluster.resume(job.id, cluster.machine("n3"));
            cluster.time.run(60_000);

            assertEquals(2, cluster.slurm.model.report(job.slurmId).restarts());
            job.hasChangedFile = false;
            assertSurvives(cluster, job);
        }
    }

    @Test
    void preemptedJobKeepsItsTimeIfItResumesBeforeTheNextDaemonHasSeenItStored() {
        for (int downMillis = 8_000; downMillis < 16_000; downMillis += 50) {
            try (VirtualCluster cluster = new VirtualCluster(downMillis, 3, true)) {
                UserJob job = start(cluster, 1, false);
                long millis = downMillis;
                cluster.onceAt(JobFaultPoint.JOB_STORED, machine -> machine.killDaemon(millis));
                cluster.slurm.model.preempt(job.slurmId, 9);
                cluster.time.run(30_000);
                assertSurvives(cluster, job);
            }
        }
    }

    @Test
    void protectedJobRestartsIfItDiesWhileItsHandoverIsInterrupted() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, true);
            cluster.onceAt(SlurmFaultPoint.SLURM_DETACHED, machine -> {
                machine.cutOff(60_000);
                machine.killDaemon(40_000);
            });
            cluster.move(first(job), "n3");
            assertSurvives(cluster, job);
        }
    }

    @Test
    void protectedJobRestartsIfItIsRequeuedRightAfterItsArrival() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, true);
            cluster.onceAt(SlurmFaultPoint.SLURM_MOVED, machine -> machine.killDaemon(60_000));
            cluster.move(first(job), "n3");
            cluster.time.run(20_000);
            cluster.slurm.type("scontrol", "requeue", job.slurmId);
            assertSurvives(cluster, job);
        }
    }

    @Test
    void unprotectedJobStartsAgainIfItIsRequeuedRightAfterItsArrival() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 1, false);
            cluster.onceAt(SlurmFaultPoint.SLURM_MOVED, machine -> machine.killDaemon(600_000));
            cluster.move(first(job), "n3");
            cluster.time.run(20_000);
            job.mayStartAgain = true;
            cluster.slurm.type("scontrol", "requeue", job.slurmId);
            assertTrue(cluster.time.runUntil(300_000, () -> job.hasStartedAgain));
        }
    }

    @Test
    void protectedJobRestartsIfSlurmEndsItBeforeItsHandoverHasDetachedIt() {
        for (int downMillis = 4_000; downMillis < 14_000; downMillis += 250) {
            try (VirtualCluster cluster = new VirtualCluster(downMillis, 3, true)) {
                UserJob job = start(cluster, 1, true);
                long millis = downMillis;
                cluster.onceAt(SlurmFaultPoint.SLURM_RESERVED, machine -> {
                    machine.killDaemon(millis);
                    cluster.slurm.model.preempt(job.slurmId, 1);
                });
                cluster.move(first(job), "n3");
                assertSurvives(cluster, job);
            }
        }
    }

    @Test
    void signalOfAPreemptionDoesNotReachAProtectedJobThatIsLeaving() {
        for (int seed = 1; seed <= 100; seed++) {
            try (VirtualCluster cluster = new VirtualCluster(seed, 3, true)) {
                UserJob job = start(cluster, 1, true);
                cluster.onceAt(SlurmFaultPoint.SLURM_RESERVED, _ -> {
                    cluster.slurm.slowUntil = cluster.time.millis() + 8_000;
                    cluster.time.after(cluster.between(0, 2_000), () -> cluster.slurm.model.preempt(job.slurmId, 0));
                });
                cluster.move(first(job), "n3");
                cluster.time.run(10_000);
                assertSurvives(cluster, job);
            }
        }
    }

    @Test
    void moveFailsIfAFurtherPartHasJustDied() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = start(cluster, 2, false);
            JobCopy further = job.running().getLast();
            cluster.onceAt(SlurmFaultPoint.SLURM_DETACHED, _ -> further.kill());
            cluster.move(first(job), "n3");
            assertTrue(cluster.time.runUntil(120_000, cluster.orders.getLast()::isDone));
            assertInstanceOf(
                    MoveResult.RolledBack.class, cluster.orders.getLast().join());
            assertFalse(cluster.store.has(job.id));
        }
    }

    @Test
    void signalOfARequeueStaysOutOfTheFirstCheckpoint() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(1, true, 1);
            cluster.minTransferMillis = 3_000;
            cluster.minHandlerMillis = 20_000;
            cluster.onceAt(JobFaultPoint.JOB_FROZEN, _ -> cluster.slurm.type("scontrol", "requeue", job.slurmId));
            assertSurvives(cluster, job);
        }
    }

    @Test
    void cancellationEndsAJobWhoseFirstCheckpointWasInDoubt() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(1, true, 1);
            cluster.onceAt(JobFaultPoint.JOB_HANDED_OVER, machine -> machine.cutOff(30_000));
            cluster.time.run(25_000);
            cluster.slurm.type("scancel", job.slurmId);
            cluster.time.run(60_000);

            assertFalse(cluster.store.has(job.id));
        }
    }

    @Test
    void drainStoresAJobOfAFullSiteAfterSlurmHasTimedOut() {
        for (int seed = 1; seed <= 50; seed++) {
            try (VirtualCluster cluster = new VirtualCluster(seed, 2, true)) {
                IntStream.range(0, 3).forEach(_ -> cluster.submit(1, false, 0));
                VirtualMachine drained = first(start(cluster, 1, false)).machine;
                cluster.slurm.slowUntil = cluster.time.millis() + 20_000;
                drained.setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), true)));
                assertTrue(
                        cluster.time.runUntil(
                                300_000, () -> drained.copies.stream().noneMatch(copy -> copy.isAlive)),
                        "seed " + seed);
            }
        }
    }

    @Test
    void drainTriesTheOnlyOtherNodeAgainAfterAFailure() {
        try (VirtualCluster cluster = new VirtualCluster(1, 2, true)) {
            UserJob job = start(cluster, 1, false);
            job.usesSrun = true;
            IntStream.range(0, 3).forEach(_ -> cluster.slurm.type("sbatch", "--wrap=exec sleep 10"));
            cluster.time.run(2_000);
            first(job).machine.setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), false)));
            cluster.time.run(3_000);
            cluster.store.silentUntil = cluster.time.millis() + 60_000;
            IntStream.range(0, 2).forEach(_ -> cluster.slurm.type("sbatch", "--wrap=exec sleep 120"));

            assertTrue(cluster.time.runUntil(400_000, () -> job.copies.size() == 2));
        }
    }
}
