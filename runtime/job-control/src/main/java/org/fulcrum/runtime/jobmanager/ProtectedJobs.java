package org.fulcrum.runtime.jobmanager;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.LastAttempt;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.rules.CheckpointRule;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.requeue.SlurmProtection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes the guards for {@link CheckpointRule}, writes the checkpoints, and reports the jobs that have none.
 * Thread-safe.
 */
public final class ProtectedJobs {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectedJobs.class);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int OVERDUE_INTERVALS = 3;

    private final JobPorts ports;
    private final JobEvents events;
    private final ProtectionStarts starts;
    private final SlurmProtection slurm;
    private final StoreWatch store;

    ProtectedJobs(JobPorts ports, JobEvents events, ProtectionStarts starts, SlurmProtection slurm, StoreWatch store) {
        this.ports = ports;
        this.events = events;
        this.starts = starts;
        this.slurm = slurm;
        this.store = store;
    }

    void start() {
        ports.controller().addRule(new CheckpointRule(), status -> asStep(write(status.runningJob())));
        ports.observations().start(Observations.Kind.GUARDS, this::observe);
    }

    /** Returns the protection that a job has, or that it may still get. */
    private Optional<Protection> wantedBy(Job job) {
        return job.protection().stream()
                .filter(_ -> job.position() == 0)
                .findFirst()
                .or(() -> starts.unguarded()
                        .of(job)
                        .filter(UnguardedJobs.Request::isRepeated)
                        .map(UnguardedJobs.Request::wanted));
    }

    /** Writes a checkpoint now, and counts the interval from its end. */
    MoveResult checkpoint(Job job) {
        if (job.position() != 0) {
            return new MoveResult.Refused(List.of(Obstacle.UNPROTECTED.blocker(
                    "all parts of a job get their checkpoint together; use `fulcrum checkpoint " + Job.wholeId(job.id())
                            + "`")));
        }
        MoveResult result = write(job);
        if (wantedBy(job).isPresent()) {
            ports.controller().attempted(job, JobOperation.PROTECTION, asStep(result));
        }
        return result;
    }

    /** Writes the image of a further part, for the node of the first part. */
    MoveResult join(Job part, CheckpointPeers peers) {
        return slurmRefusal(part).orElseGet(() -> ports.engine().joinCheckpoint(part, peers));
    }

    private Optional<MoveResult> slurmRefusal(Job job) {
        return slurm.checkpointObstacle(job)
                .map(cause -> new MoveResult.Refused(List.of(Obstacle.SLURM.blocker(cause))));
    }

    /** The next poll of the guard comes too late to keep the rule from starting another checkpoint. */
    private MoveResult write(Job job) {
        MoveResult result = attempt(job);
        events.countPause(result);
        if (result.succeeded()) {
            ports.controller()
                    .observe(
                            job,
                            running -> running.withCheckpoints(running.checkpoints()
                                    .map(known -> new RunningJob.Checkpoints(
                                            known.intervalMillis(), false, known.reportedProblem()))));
        }
        return result;
    }

    private MoveResult attempt(Job job) {
        return slurmRefusal(job)
                .or(() -> wantedBy(job).filter(_ -> !job.isProtected()).map(wanted -> starts.protectLate(job, wanted)))
                .orElseGet(() -> ports.engine().checkpoint(job));
    }

    private static StepResult asStep(MoveResult result) {
        return result.succeeded() ? StepResult.DONE : new StepResult.Failed(ProtectionState.causeOf(result), false);
    }

    private Optional<Duration> observe() {
        starts.unguarded().retain(ports.jobs()::running);
        boolean hasWork = false;
        for (Job job : ports.jobs().running()) {
            Optional<Protection> wanted = wantedBy(job);
            Optional<RunningJob.Checkpoints> checkpoints = wanted.flatMap(protection -> checkpointsOf(job, protection));
            ports.controller().observe(job, running -> running.withCheckpoints(checkpoints));
            hasWork |= wanted.isPresent() || job.isProtected();
        }
        if (ports.moves().checkpoints().tendGuards()) {
            store.checkSoon();
            hasWork = true;
        }
        return hasWork ? Optional.of(POLL) : Optional.empty();
    }

    private Optional<RunningJob.Checkpoints> checkpointsOf(Job job, Protection wanted) {
        if (!job.isProtected()) {
            return Optional.of(new RunningJob.Checkpoints(wanted.intervalMillis(), false, ""));
        }
        ProtectionState state = stateOf(job);
        return state.status()
                .map(_ -> new RunningJob.Checkpoints(
                        wanted.intervalMillis(), state.latestMillis() == 0, report(job, state)));
    }

    /** Logs a new problem, unless the job is moving or has ended. Returns the problem that was last logged. */
    private String report(Job job, ProtectionState state) {
        JobStatus status = ports.controller().status(job.id());
        String reported = status.runningAs(job)
                .flatMap(RunningJob::checkpoints)
                .map(RunningJob.Checkpoints::reportedProblem)
                .orElse("");
        String problem = state.problem().orElse("");
        if (problem.equals(reported)
                || status.has(JobOperation.ORDER)
                || status.copy().isPresent()
                || !ports.jobs().isAlive(job)) {
            return reported;
        }
        if (state.loss().isPresent()) {
            events.unprotected(job, state.loss().get());
        } else if (!problem.isEmpty()) {
            LOG.warn(LogEvent.JOB_UNPROTECTED, "job {}: {}", job.label(), problem);
        }
        return problem;
    }

    /** Reads the state of a running job's guard. */
    ProtectionState stateOf(Job job) {
        JobStatus status = ports.controller().status(job.id());
        return new ProtectionState(
                job.isProtected() && job.position() == 0
                        ? ports.moves().checkpoints().statusOf(job)
                        : Optional.empty(),
                status.runningAs(job)
                        .flatMap(_ -> status.lastAttempt(JobOperation.PROTECTION))
                        .flatMap(LastAttempt::failure)
                        .or(() -> starts.unguarded().of(job).map(UnguardedJobs.Request::cause))
                        .orElse(""));
    }

    /** Returns the number of protected jobs whose home is this node. */
    public long count() {
        return ports.jobs().running().stream()
                .filter(job -> job.isProtected() && job.position() == 0)
                .count();
    }

    /** Returns the number of those that have got no usable checkpoint for three of their intervals. */
    public long countOverdue() {
        return ports.jobs().running().stream()
                .filter(Job::isProtected)
                .filter(this::isOverdue)
                .count();
    }

    private boolean isOverdue(Job job) {
        ProtectionState state = stateOf(job);
        long hereMillis = ports.controller()
                .status(job.id())
                .runningAs(job)
                .map(running -> ports.clock().millis() - running.sinceMillis())
                .orElse(0L);
        return state.problem().isPresent()
                && Math.min(hereMillis, ports.clock().epochMillis() - state.latestMillis())
                        > OVERDUE_INTERVALS * job.protection().getFirst().intervalMillis();
    }
}
