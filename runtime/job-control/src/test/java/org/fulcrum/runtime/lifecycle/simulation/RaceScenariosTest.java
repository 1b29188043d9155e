package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.junit.jupiter.api.Test;

/** Tries an event at each moment of a window, because the moment that matters lasts only some milliseconds. */
class RaceScenariosTest {
    /** The preemption may begin between the checks of the further part's node and those of the leader. */
    @Test
    void jobThatIsPreemptedDuringItsChecksKeepsItsTimeLimit() {
        for (int millis = 0; millis < 400; millis += 20) {
            try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
                UserJob job = cluster.submit(2, false, 0);
                cluster.time.run(15_000);
                cluster.move(job.running().getLast(), "n3");
                cluster.time.after(millis, () -> cluster.slurm.model.preempt(job.slurmId, 30));
                while (cluster.time.millis() < 30_000) {
                    cluster.time.run(100);
                    SlurmJob found = cluster.slurm.model.report(job.slurmId);
                    assertTrue(found.times().limitMinutes() > 100, found::toString);
                }
            }
        }
    }

    /** Without Fulcrum, Slurm also requeues a job whose end it has not heard of. */
    @Test
    void finishedJobStartsAgainOnlyIfItsNodeFailsAtOnce() {
        List<Integer> repeated = new ArrayList<>();
        for (int millis = 0; millis < 2_000; millis += 100) {
            try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
                UserJob job = cluster.submit(1, true, 0);
                cluster.time.run(15_000);
                VirtualMachine machine = job.running().getFirst().machine;
                cluster.finish(job);
                cluster.time.run(millis);
                machine.powerOff(20_000);
                cluster.time.run(300_000);
                if (job.hasStartedAgain) {
                    repeated.add(millis);
                }
            }
        }
        assertTrue(repeated.contains(0) && repeated.getLast() < 1_000, repeated::toString);
    }

    /** Slurm cannot change a job on the condition that nobody else has done so. */
    @Test
    void limitThatAPersonSetsDuringAResumeCounts() {
        for (int millis = 1_000; millis < 1_500; millis += 10) {
            try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
                UserJob job = cluster.submit(1, false, 0);
                cluster.time.run(15_000);
                cluster.move(job.running().getFirst(), Job.STORAGE);
                cluster.time.run(10_000);
                job.addedMinutes = 100;
                cluster.resume(job.id, cluster.machine("n1"));
                cluster.time.run(millis);
                cluster.slurm.type("scontrol", "update", "JobId=" + job.slurmId, "TimeLimit=220");

                new Recovery(cluster, () -> true).await();
                assertTrue(cluster.slurm.model.report(job.slurmId).times().limitMinutes() > 200);
            }
        }
    }

    /** The job is detached, and its daemon dies, while the proxy still asks that daemon about a SIGTERM. */
    @Test
    void sigtermThatHasWaitedForTheDaemonMissesADetachedJob() {
        for (int seed = 0; seed < 150; seed++) {
            try (VirtualCluster cluster = new VirtualCluster(seed, 3, true)) {
                UserJob job = cluster.submit(1, true, 0);
                cluster.time.run(15_000);
                cluster.atFaultPoint = (machine, point) -> {
                    if (point == SlurmFaultPoint.SLURM_RESERVED) {
                        cluster.slurm.slowUntil = cluster.time.millis() + 8_000;
                        cluster.slurm.model.preempt(job.slurmId, 1);
                    } else if (point == SlurmFaultPoint.SLURM_DETACHED) {
                        cluster.atFaultPoint = (_, _) -> {};
                        machine.killDaemon(8_000);
                    }
                };
                cluster.move(job.running().getFirst(), Job.STORAGE);
                cluster.time.run(20_000);

                new Recovery(cluster, () -> true).await();
                assertTrue(job.running().stream().noneMatch(copy -> copy.isSignalled) || job.isExcused);
            }
        }
    }

    /** Slurm may start the job on the target while the cancellation holds it. */
    @Test
    void protectedJobRestartsIfItsNodeDiesAfterASecondRequeue() {
        for (int millis = 0; millis < 900; millis += 15) {
            try (VirtualCluster cluster = new VirtualCluster(millis, 3, true)) {
                UserJob job = cluster.submit(1, true, 0);
                cluster.time.run(15_000);
                JobCopy copy = job.running().getFirst();
                AtomicInteger requeues = new AtomicInteger();
                int delay = millis;
                cluster.atFaultPoint = (machine, point) -> {
                    if (point == SlurmFaultPoint.SLURM_RELEASED && requeues.get() == 1) {
                        cluster.time.after(
                                delay,
                                () -> cluster.order(
                                        machine,
                                        "cancel",
                                        daemon -> daemon.lifecycle
                                                .slurm()
                                                .cancel(copy.job, VirtualCluster.ADMINISTRATOR)));
                    } else if (point == SlurmFaultPoint.SLURM_REQUEUED && requeues.incrementAndGet() == 2) {
                        machine.powerOff(45_000);
                    }
                };
                cluster.move(copy, "n3");
                cluster.time.run(5_000);

                new Recovery(cluster, () -> true).await();
                assertEquals(1, job.running().size());
            }
        }
    }

    /**
     * A handover that waits too long tries to store its job. Ending only that attempt would let the job leave later.
     */
    @Test
    void cancellationDuringTheAttemptToStoreAWaitingJobEndsTheHandover() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(1, false, 0);
            cluster.time.run(15_000);
            JobCopy copy = job.running().getFirst();
            cluster.onceAt(SlurmFaultPoint.SLURM_REQUEUED, _ -> {
                cluster.slurm.downUntil = cluster.time.millis() + 120_000;
                cluster.store.silentUntil = cluster.slurm.downUntil + 120_000;
            });
            cluster.move(copy, "n3");
            assertTrue(cluster.time.runUntil(
                    120_000,
                    () -> cluster.store.silentUntil > 0
                            && !copy.machine
                                    .daemon()
                                    .orElseThrow()
                                    .engine
                                    .examined
                                    .isEmpty()));

            cluster.order(
                    copy.machine,
                    "cancel",
                    daemon -> daemon.lifecycle.slurm().cancel(copy.job, VirtualCluster.ADMINISTRATOR));

            new Recovery(cluster, () -> true).await();
            assertEquals(List.of(copy), job.running());
        }
    }

    /** A requeue frees the task's turn some seconds before the task may start again. */
    @Test
    void taskOfAThrottledArrayKeepsItsTurnInAHandover() {
        try (VirtualCluster cluster = new VirtualCluster(1, 3, true)) {
            UserJob job = cluster.submit(1, false, 0);
            String array = cluster.slurm.model.addArrayTasks(job.slurmId, 3, 1, 3_600);
            cluster.time.run(15_000);

            cluster.move(job.running().getFirst(), "n3");
            cluster.time.run(20_000);

            SlurmJob others = cluster.slurm.model.report(array);
            assertEquals(
                    List.of("n3"),
                    job.running().stream().map(copy -> copy.machine.name).toList());
            assertEquals(array + "_[1-3]", others.handle());
            assertTrue(others.times().eligibleSeconds() <= cluster.time.epochMillis() / 1000 + 15, others::toString);
        }
    }
}
