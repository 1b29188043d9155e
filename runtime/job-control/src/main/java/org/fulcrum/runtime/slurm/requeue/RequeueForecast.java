package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.move.JobInspection;
import org.fulcrum.runtime.job.network.PartMounts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.HandoverWarnings;
import org.fulcrum.runtime.slurm.allocation.NetworkChoice;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.forecast.NextStart;
import org.fulcrum.runtime.work.NodeClock;

/**
 * Applies the checks of handovers and of protection to a Slurm job, without a daemon. Only reads.
 *
 * @param task the job's proxy, or the first process of a script without one; empty if the node has neither
 * @param members returns the processes of the job
 */
public record RequeueForecast(
        String self,
        NodeClock clock,
        SlurmController slurm,
        SlurmSettings settings,
        SlurmJob slurmJob,
        Job job,
        Optional<BatchProxy> task,
        Supplier<Set<Integer>> members) {
    /** The answer for a job that runs without the job network that it would get. */
    public static final Prospect NEEDS_NETWORK =
            Prospect.unknown("it would get a job network, and can be examined only with that network");

    /**
     * The abilities of a job, as far as Slurm decides them.
     *
     * @param needsStorage whether a migration goes through the checkpoint directory
     */
    public record Result(Prospect migrate, Prospect hibernate, Prospect protect, boolean needsStorage) {}

    /** Returns Slurm's part in the examination of the job's processes. */
    public BatchSystem batchSystem() {
        return new SlurmParticipant(self, job, () -> task);
    }

    /**
     * Makes the checks.
     *
     * @param canStore whether the node has a checkpoint directory
     * @param inspection empty without the rights of root
     */
    public Result check(boolean canStore, SlurmRules rules, Optional<JobInspection> inspection) {
        Facts facts = new Facts(inspection);
        Optional<Reason> tracking =
                settings.trackingObstacle().map(problem -> Obstacle.SLURM.blocker(problem.describe()));
        if (tracking.isPresent()) {
            return new Result(blockedBy(tracking), blockedBy(tracking), blockedBy(tracking), false);
        }
        Prospect protect = protection(facts, rules);
        if (task.isEmpty()
                && RequeueCheck.obstacle(slurmJob, job.parts().size(), clock.epochMillis())
                        .isEmpty()) {
            Prospect unknown = Prospect.unknown("its batch script was not found on its node");
            return new Result(unknown, unknown, protect.and(unknown), false);
        }
        try {
            RequeueCheck check = RequeueCheck.of(facts, job, Duration.ZERO, MoveCause.ORDER);
            Prospect hibernate = Prospect.of(check.require(forecast(facts, check, Optional.of(Job.STORAGE)))
                    .warnings());
            return new Result(
                    hibernate.and(migration(facts, check, canStore)), hibernate, protect, check.needsStorage());
        } catch (OperatorException e) {
            return new Result(refusal(e), refusal(e), protect, false);
        } catch (IOException e) {
            Prospect unknown = Prospect.unknown(Failures.describe(e));
            return new Result(unknown, unknown, protect, false);
        }
    }

    private static NextStart forecast(Facts facts, RequeueCheck check, Optional<String> destination)
            throws IOException {
        return new NextStartCheck(facts, check, Duration.ZERO).forecast(destination, MoveCause.ORDER, Duration.ZERO);
    }

    private static Prospect migration(Facts facts, RequeueCheck check, boolean canStore) throws IOException {
        try {
            check.requireMovable(canStore);
            RequeueCheck unusedCheck = check.require(forecast(facts, check, Optional.empty()));
            return Prospect.of(check.powerSavingBlocker(0).filter(_ -> !check.needsStorage()).stream()
                    .toList());
        } catch (OperatorException e) {
            return refusal(e);
        }
    }

    /** A request for protection could give the job a job network, and so other processes. */
    private Prospect protection(Facts facts, SlurmRules rules) {
        Optional<SlurmAllocation> allocation = facts.allocationOf(job);
        boolean keepsOutput = allocation
                .map(found -> RequeueCheck.keepsOutput(found, settings))
                .orElse(true);
        String script = facts.script(settings, job.slurmId());
        boolean usesSteps = slurmJob.demands().nodeCount() > 1 || HandoverWarnings.containsSrun(script);
        Optional<Reason> obstacle = SlurmProtection.obstacle(
                        slurmJob, job.parts(), settings.release(), keepsOutput, script, clock.epochMillis())
                .or(() -> allocation
                        .filter(found -> found.hasRunningStep(job))
                        .map(_ -> ObstacleKind.SCRIPT_WITH_SRUN.blocker("it runs " + SlurmProtection.SRUN)));
        boolean needsOnlyNetwork = !job.isPart()
                && obstacle.flatMap(ObstacleKind::of)
                        .filter(kind -> kind == ObstacleKind.MULTI_NODE || kind == ObstacleKind.SCRIPT_WITH_SRUN)
                        .isPresent();
        return needsOnlyNetwork && getsNetwork(rules, usesSteps) ? NEEDS_NETWORK : blockedBy(obstacle);
    }

    /** Returns whether the job would get a job network from its variable or from its partition. */
    public boolean wantsNetwork(SlurmRules rules) {
        return getsNetwork(rules, false);
    }

    private boolean getsNetwork(SlurmRules rules, boolean protectsSteps) {
        return task.map(found -> NetworkChoice.of(
                        found::variable, rules.movablePartitions(), () -> protectsSteps, PartMounts.hidesAdapters()))
                .equals(Optional.of(NetworkChoice.WANTED));
    }

    private static Prospect blockedBy(Optional<Reason> obstacle) {
        return Prospect.of(obstacle.stream().toList());
    }

    private static Prospect refusal(OperatorException refused) {
        return refused.blocker().isPresent()
                ? blockedBy(refused.blocker())
                : Prospect.unknown("it is changing its allocation");
    }

    private final class Facts implements RequeueFacts {
        private final Optional<JobInspection> inspection;

        Facts(Optional<JobInspection> inspection) {
            this.inspection = inspection;
        }

        @Override
        public boolean mayTestSubmissions() {
            return false;
        }

        @Override
        public String self() {
            return self;
        }

        @Override
        public NodeClock clock() {
            return clock;
        }

        @Override
        public SlurmController slurm() {
            return slurm;
        }

        @Override
        public ClusterFacts cluster() {
            return new ClusterFacts(clock, slurm, () -> settings);
        }

        @Override
        public Optional<SlurmAllocation> allocationOf(Job examined) {
            return task.map(SlurmAllocation::of);
        }

        @Override
        public Set<Integer> members(Job examined) {
            return members.get();
        }

        @Override
        public String script(SlurmSettings current, String slurmId) {
            return current.batchScript(self, slurmId);
        }

        @Override
        public Optional<String> openingObstacle(Job examined, List<FileOpening> files) throws IOException {
            return inspection.isPresent() ? inspection.get().openingObstacle(files) : Optional.empty();
        }
    }
}
