package org.fulcrum.runtime.lifecycle.rules;

import java.util.Optional;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.SharedFacts;
import org.fulcrum.runtime.lifecycle.StartRule;

/** The checks of Slurm jobs that no order causes. */
public enum SlurmRule implements StartRule {
    /** For a protected job whose first process has exited. */
    END(JobOperation.END_CHECK),
    /** For a stored job whose record in Slurm is outdated. */
    QUEUE(JobOperation.QUEUE_CHECK),
    /** For the first part of a job that is settled in its allocation. Each check sets the time of the next one. */
    TIME(JobOperation.TIME_CHECK);

    /** The old home usually closes the job's ticket within this time. */
    private static final long FIRST_CHECK_MILLIS = 1_000;

    private final JobOperation operation;

    SlurmRule(JobOperation operation) {
        this.operation = operation;
    }

    @Override
    public JobOperation operation() {
        return operation;
    }

    @Override
    public Optional<Long> dueMillis(JobStatus status, SharedFacts facts) {
        return switch (this) {
            case END ->
                status.running()
                        .filter(running -> running.is(RunningJob.Mark.EXITED))
                        .map(_ -> AT_ONCE);
            case QUEUE ->
                RestartRule.currentListing(status, facts, operation)
                        .filter(_ -> status.image().isPresent()
                                && facts.outdatedInSlurm().contains(status.id()))
                        .map(_ -> AT_ONCE);
            case TIME ->
                status.running()
                        .filter(running -> running.job().isOfSlurm()
                                && running.job().position() == 0
                                && !status.has(JobOperation.HANDOVER)
                                && !status.has(JobOperation.ARRIVAL))
                        .map(running -> running.sinceMillis() + FIRST_CHECK_MILLIS);
        };
    }
}
