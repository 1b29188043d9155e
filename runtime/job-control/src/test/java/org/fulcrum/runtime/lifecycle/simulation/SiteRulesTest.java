package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.model.SiteRules;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/**
 * Drains a node of a site with random limits, rivals and maintenance, but without faults. No job may run later than the
 * plan has said, and a job that the plan leaves on its node must keep its allocation.
 */
class SiteRulesTest {
    private static final Duration DOWNTIME = Duration.ofMinutes(10);
    private static final long HANDOVER_MILLIS = 60_000;

    @Test
    void noJobRunsLaterThanItsPlanHasSaid() {
        Set<String> outcomes = new TreeSet<>();
        for (long number = 0; number < TestRun.quickOrFull(400, 4_000); number++) {
            long seed = TestRun.seed() + number;
            try (VirtualCluster cluster = new VirtualCluster(seed, 1 + Math.floorMod(seed, 4), true)) {
                outcomes.add(drain(cluster, seed));
            }
        }
        assertEquals(Set.of("moves", "is stored", "stays", "lost-turn", "reservation-ahead"), outcomes);
    }

    private static String drain(VirtualCluster cluster, long seed) {
        UserJob job = cluster.submit(1, false, 0);
        job.usesSrun = cluster.between(0, 3) == 0;
        cluster.time.run(15_000);
        SiteRules rules = addRules(cluster, cluster.slurm.model.report(job.slurmId));
        boolean reboots = cluster.between(0, 2) == 0;
        JobDrainOrder order =
                new JobDrainOrder(false, Optional.empty(), reboots).keeping(reboots ? DOWNTIME : Duration.ZERO);
        VirtualMachine home = cluster.machine("n1");
        CompletableFuture<List<JobDrainPlan.Step>> plan =
                home.daemon().orElseThrow().call(daemon -> daemon.lifecycle.plan(order));
        assertTrue(cluster.time.runUntil(10_000, plan::isDone));
        JobDrainPlan.Step step = plan.join().getFirst();
        String story = "seed " + seed + ", " + rules + ", " + order + ", " + step;

        home.setDrain(Optional.of(order));
        cluster.time.run(HANDOVER_MILLIS);
        if (Job.STORAGE.equals(step.to())) {
            cluster.time.run(cluster.between(0, (int) (DOWNTIME.toMillis() - 2 * HANDOVER_MILLIS)));
            home.setDrain(Optional.empty());
            cluster.time.run(HANDOVER_MILLIS);
        }

        SlurmJob after = cluster.slurm.model.report(job.slurmId);
        assertTrue(after.isRunning() && job.running().size() == 1, story + ": the job waits for " + after.reason());
        assertEquals(step.to() == null ? 0 : 1, after.restarts(), story);
        if (step.to() != null) {
            return step.to().equals(Job.STORAGE) ? "is stored" : "moves";
        }
        return step.reasons().stream()
                .map(Reason::kind)
                .filter(kind -> kind.matches("lost-turn|reservation-ahead"))
                .findFirst()
                .orElse("stays");
    }

    private static SiteRules addRules(VirtualCluster cluster, SlurmJob job) {
        int rivals = cluster.between(0, 3);
        SiteRules rules = new SiteRules(
                cluster.between(0, 2),
                cluster.between(0, 2) == 0 ? 0 : 1 + rivals + cluster.between(0, 2),
                cluster.between(0, 2) == 0 ? 0 : job.times().endSeconds() + 20L * cluster.between(0, 60));
        cluster.slurm.model.setRules(rules);
        for (int i = 0; i < rivals * rules.maxRunningPerUser(); i++) {
            cluster.slurm.type("sbatch", "--uid=" + UserJob.UID, "--time=60", "--wrap=exec sleep 3600");
        }
        cluster.time.run(5_000);
        return rules;
    }
}
