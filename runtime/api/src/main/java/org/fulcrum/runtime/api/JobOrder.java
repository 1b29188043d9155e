package org.fulcrum.runtime.api;

import org.fulcrum.runtime.api.job.JobKey;

/**
 * The request of a person for one job. It travels unchanged from a command or a console to its leader, which is the
 * node in {@link #job}. The names of the records and the order of their fields are a wire format: only append fields.
 *
 * @param <R> the type of the result
 */
public sealed interface JobOrder<R> {
    /** Returns the job or the part. */
    JobKey job();

    /** Returns the type of the result. */
    Class<R> resultType();

    /** An order that moves or copies the memory of a job. */
    sealed interface Transfer extends JobOrder<MoveResult> {
        @Override
        default Class<MoveResult> resultType() {
            return MoveResult.class;
        }
    }

    /** Checks a migration. {@code to} is a node, {@code best}, {@link MoveCost#STORAGE}, or empty for any node. */
    record Explain(
            JobKey job,
            boolean isForAllParts,
            String to,
            boolean nohup,
            boolean allowsCpuMismatch,
            boolean resetsConnections)
            implements JobOrder<Verdict> {
        @Override
        public Class<Verdict> resultType() {
            return Verdict.class;
        }
    }

    /** Migrates one part. The wanted pause is 0 for that of the policy. */
    record Migrate(
            JobKey job, String to, boolean nohup, boolean allowsCpuMismatch, int pauseMillis, boolean resetsConnections)
            implements Transfer {}

    /** Stores a job. If one part stays on its node, the others resume. */
    record Hibernate(JobKey job, boolean isForAllParts, boolean nohup, boolean resetsConnections) implements Transfer {}

    /** Writes a checkpoint of a protected job. */
    record Checkpoint(JobKey job) implements Transfer {}

    /** Resumes a stored job. A Slurm job takes only {@code best}. */
    record Resume(JobKey job, boolean isForAllParts, String to, boolean acceptsChangedFiles, boolean allowsCpuMismatch)
            implements Transfer {}

    /** Sends a signal, and returns the number of processes. Waits at most 60 s for the end of a migration. */
    record Signal(JobKey job, boolean isForAllParts, int signal) implements JobOrder<Integer> {
        @Override
        public Class<Integer> resultType() {
            return Integer.class;
        }
    }

    /** Cancels a migration, a handover, a hibernation or a resume, and returns its targets. */
    record Cancel(JobKey job, boolean isForAllParts) implements JobOrder<String> {
        @Override
        public Class<String> resultType() {
            return String.class;
        }
    }
}
