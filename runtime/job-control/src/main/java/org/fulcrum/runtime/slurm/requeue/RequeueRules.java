package org.fulcrum.runtime.slurm.requeue;

import java.time.Duration;
import java.util.Optional;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;

/**
 * Decides the next step of a handover. Does no I/O. Each step can be repeated, because Slurm may carry out a command
 * that has timed out.
 */
final class RequeueRules {
    /** Max time for which a job computes without an allocation. */
    static final Duration GRACE = Duration.ofSeconds(30);

    /** Time for which a frozen job waits for one node, before the other node is tried. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    /** Max time for which the order waits until a stored job has resumed on its target. */
    static final Duration RESUME_TIMEOUT = Duration.ofMinutes(10);

    /** The steps of a handover. */
    enum Step {
        WAIT,
        /** Returns the processes to the allocation that they have never lost. */
        GIVE_BACK,
        /** Continues with a job that was stored while it had its allocation. */
        PROCEED,
        /** Ends the job's allocation. */
        REQUEUE,
        /** Requeues a job that has failed in Slurm, for an allocation on this node. */
        REVIVE,
        /** Lets the job start in the reservation. */
        RELEASE,
        /** Lifts a drain of this node in Slurm, because the job must start here. */
        OPEN_NODE,
        /** Tries the other of the two nodes. */
        SWITCH_TARGET,
        /** Stores the job, or else freezes it. */
        PAUSE,
        /** Lets a stored job start on any node. */
        DROP_TARGET,
        /** Puts a stored job into the queue. */
        QUEUE,
        /** Lets Slurm end the allocation of a stored job at its time limit. */
        TIME_OUT,
        /** Puts the processes into the new allocation on this node. */
        ENTER,
        /** Moves the processes into the new allocation on the target. */
        MOVE,
        /** Ends the processes of a job that Slurm has ended. */
        END_JOB,
        FINISH,
        CLEAN_UP
    }

    /** The controller's answer about the job. */
    sealed interface Answer {
        /** The controller is down or slow. */
        record Silence() implements Answer {}

        /** A person, a time limit or a preemption has ended the job. */
        record End() implements Answer {}

        /** The job has ended although nobody has wanted that, or Slurm has forgotten it. */
        record Failure(Optional<SlurmJob> job) implements Answer {}

        /** The job waits or runs. */
        record Living(SlurmJob job) implements Answer {}

        /** Classifies the controller's record of the job. */
        static Answer of(Optional<SlurmJob> job) {
            if (job.isPresent() && !job.get().isOver()) {
                return new Living(job.get());
            }
            return job.filter(found -> found.state().matches("CANCELLED|TIMEOUT|PREEMPTED"))
                            .isPresent()
                    ? new End()
                    : new Failure(job);
        }
    }

    /**
     * The facts that the node knows besides its record.
     *
     * @param isMoving whether the engine has an open move of the job
     * @param sinceRequeue the time for which the job has had no allocation
     * @param sinceRelease the time for which the job may have started in its reservation; empty while it is held
     * @param awaitsShutdown whether Slurm reboots this node, or switches it off, as soon as it is idle
     */
    record Facts(
            String self,
            Answer answer,
            JobProcesses.Fate fate,
            boolean isMoving,
            Duration sinceRequeue,
            Optional<Duration> sinceRelease,
            boolean isCancelled,
            boolean awaitsShutdown) {}

    private RequeueRules() {}

    static Step next(RequeueRecord record, Facts facts) {
        if (facts.isMoving) {
            return Step.WAIT;
        }
        return switch (record.stage()) {
            case PREPARING ->
                switch (facts.fate) {
                    case IS_STORED, HAS_LEFT -> Step.PROCEED; // a stored job may have resumed already
                    case RUNS_HERE, HAS_ENDED -> Step.GIVE_BACK;
                };
            case REQUEUING ->
                switch (facts.fate) {
                    case HAS_LEFT -> Step.FINISH;
                    case IS_STORED -> record.timesOut() ? forTimeout(record, facts) : forStoredJob(record, facts);
                    case RUNS_HERE, HAS_ENDED -> forLocalJob(record, facts);
                };
            case DONE -> Step.CLEAN_UP;
        };
    }

    /** If the script has ended, the job still needs an allocation: its new proxy reports the status to Slurm. */
    private static Step forLocalJob(RequeueRecord record, Facts facts) {
        if (facts.answer instanceof Answer.End) {
            return Step.END_JOB;
        }
        boolean runsHere = facts.fate == JobProcesses.Fate.RUNS_HERE;
        boolean isOverdue =
                runsHere && !record.isPaused() && (facts.awaitsShutdown || facts.sinceRequeue.compareTo(GRACE) > 0);
        if (facts.answer instanceof Answer.Failure(Optional<SlurmJob> failed)) {
            return !runsHere ? Step.END_JOB : isOverdue ? Step.PAUSE : afterFailure(record, facts, failed);
        }
        if (!(facts.answer instanceof Answer.Living(SlurmJob job))) {
            return isOverdue ? Step.PAUSE : Step.WAIT;
        }
        boolean isLocal = record.target().equals(facts.self);
        if (job.isAllocated() && (job.restarts() <= record.restarts() || !job.isOn(record.target()))) {
            return isOverdue && !job.isOn(facts.self) ? Step.PAUSE : Step.REQUEUE;
        }
        if (job.isRunning() && !job.reason().equals("Prolog") && runsHere) {
            return isLocal ? Step.ENTER : facts.isCancelled ? Step.SWITCH_TARGET : Step.MOVE;
        }
        if (isOverdue) {
            return Step.PAUSE;
        }
        if (!job.isPending()) {
            return Step.WAIT;
        }
        if (facts.isCancelled && !isLocal || exceeds(facts.sinceRelease, START_TIMEOUT)) {
            return Step.SWITCH_TARGET;
        }
        return facts.sinceRelease.isEmpty() ? Step.RELEASE : isLocal ? Step.OPEN_NODE : Step.WAIT;
    }

    /**
     * The processes are healthy, so they get an allocation on this node again, or else are stored. A job that cannot be
     * stored stays frozen for as long as Slurm can requeue it.
     */
    private static Step afterFailure(RequeueRecord record, Facts facts, Optional<SlurmJob> failed) {
        if (failed.filter(job -> !record.target().equals(facts.self) || job.restarts() <= record.restarts())
                .isPresent()) {
            return Step.REVIVE;
        }
        if (!record.isPaused()) {
            return Step.PAUSE;
        }
        if (failed.isEmpty()) {
            return Step.END_JOB;
        }
        return facts.sinceRelease.isEmpty() || exceeds(facts.sinceRelease, START_TIMEOUT) ? Step.REVIVE : Step.WAIT;
    }

    /** The proxy waits as long as the handover lasts. If it ended first, the job would count as failed. */
    private static Step forTimeout(RequeueRecord record, Facts facts) {
        if (facts.answer instanceof Answer.Living(SlurmJob job) && job.restarts() <= record.restarts()) {
            return job.isAllocated() ? Step.TIME_OUT : Step.WAIT;
        }
        return facts.answer instanceof Answer.Silence ? Step.WAIT : Step.FINISH;
    }

    /** The node on which Slurm starts the job resumes it. {@link StoredSlurmJobs} ends a job that is cancelled. */
    private static Step forStoredJob(RequeueRecord record, Facts facts) {
        if (!(facts.answer instanceof Answer.Living(SlurmJob job))) {
            return facts.answer instanceof Answer.Silence ? Step.WAIT : Step.FINISH;
        }
        if (job.isAllocated() && job.restarts() <= record.restarts()) {
            // A target that has refused the running job may be resuming the stored one. A requeue would kill it.
            boolean mayResume = !job.isOn(facts.self) && Arrival.isNewAllocation(job, record.firstTarget());
            return mayResume ? Step.FINISH : Step.REQUEUE;
        }
        Optional<Ticket> ticket = Ticket.of(job);
        // A preemption also counts as a requeue. A held job that still waits to move needs this handover's release.
        boolean needsRelease = job.isHeld()
                && ticket.filter(stored -> stored.state() == Ticket.State.MOVING)
                        .isPresent();
        if ((job.restarts() > record.restarts() + 1 && !needsRelease)
                || ticket.filter(stored -> stored.restarts() > record.restarts())
                        .isPresent()) {
            return Step.FINISH; // another node has requeued the job meanwhile
        }
        if (job.isAllocated()) {
            boolean isResuming = record.isPinned()
                    && ticket.filter(Ticket::isOpen).isPresent()
                    && !exceeds(facts.sinceRelease, RESUME_TIMEOUT);
            return isResuming ? Step.WAIT : Step.FINISH;
        }
        if (!job.isPending()) {
            return Step.WAIT;
        }
        if (!record.isPinned()) {
            return Step.QUEUE;
        }
        return facts.sinceRelease.isEmpty()
                ? Step.RELEASE
                : exceeds(facts.sinceRelease, GRACE) ? Step.DROP_TARGET : Step.WAIT;
    }

    private static boolean exceeds(Optional<Duration> time, Duration limit) {
        return time.filter(passed -> passed.compareTo(limit) > 0).isPresent();
    }
}
