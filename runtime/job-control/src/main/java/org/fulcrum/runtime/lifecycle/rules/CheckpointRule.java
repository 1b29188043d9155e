package org.fulcrum.runtime.lifecycle.rules;

import java.util.Optional;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.LastAttempt;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.SharedFacts;
import org.fulcrum.runtime.lifecycle.StartRule;

/** Schedules the checkpoints of a job, and the attempts to protect a job that has started without a guard. */
public final class CheckpointRule implements StartRule {
    /** A checkpoint that has failed is repeated after this time, or after the job's interval if that is shorter. */
    private static final long RETRY_MILLIS = 60_000;

    /** A new job gets its guard by a resume. */
    private static final long FIRST_GUARDED_EPOCH = 2;

    /** The time that a new job gets to start its program. */
    private static final long MIN_FIRST_MILLIS = 500;

    @Override
    public JobOperation operation() {
        return JobOperation.PROTECTION;
    }

    @Override
    public Optional<Long> dueMillis(JobStatus status, SharedFacts facts) {
        return status.running()
                .filter(running -> status.copy().isEmpty()
                        && !status.has(JobOperation.TRANSFER)
                        && !running.is(RunningJob.Mark.EXITED))
                .flatMap(running -> running.checkpoints()
                        .map(wanted -> dueMillis(running, wanted, status.lastAttempt(JobOperation.PROTECTION))));
    }

    private static long dueMillis(RunningJob running, RunningJob.Checkpoints wanted, Optional<LastAttempt> last) {
        long retryMillis = Math.min(RETRY_MILLIS, wanted.intervalMillis());
        if (last.isPresent() && wanted.lacksFirst() && running.job().hasPeers()) {
            return last.get().endedMillis(); // another part may be moving; the pause after a failure still applies
        }
        if (last.isPresent()) {
            return last.get().endedMillis()
                    + (last.get().failure().isPresent() ? retryMillis : wanted.intervalMillis());
        }
        if (!running.job().isProtected()) {
            return running.sinceMillis() + retryMillis;
        }
        return wanted.lacksFirst() ? AT_ONCE : running.sinceMillis() + firstDelayMillis(running.job());
    }

    /**
     * The checkpoint of a new job has none of its work. An early second one also shows soon whether the job has an
     * obstacle.
     */
    static long firstDelayMillis(Job job) {
        long interval = job.protection().getFirst().intervalMillis();
        return job.epoch() == FIRST_GUARDED_EPOCH
                ? Math.min(interval, Math.max(MIN_FIRST_MILLIS, interval / 10))
                : interval;
    }
}
