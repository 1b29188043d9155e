package org.fulcrum.runtime.lifecycle;

/**
 * The kinds of work on a job, with their limits and retry times. A job has at most one operation of each kind per node.
 * Operations that are due at the same time start in this order.
 */
public enum JobOperation {
    /** Takes a Slurm job from its allocation to a new one, or into storage. */
    HANDOVER(Subject.NONE),
    /** Asks Slurm whether the exit of a protected job is its end, or a requeue. */
    END_CHECK(Subject.RUNNING_JOB),
    /** Stores a Slurm job before a preemption or its time limit. */
    EVICTION(Subject.NONE),
    /** Resumes a stored job for which Slurm has started an allocation on this node. */
    ARRIVAL(Subject.NONE, 4, 0, 0),
    /** Gives a new protected job its guard. */
    FIRST_GUARD(Subject.NONE),
    /** Resumes the stored parts of a job whose other parts run. */
    PART_REPAIR(Subject.NONE),

    /** Finds a new home for a job of a drained node. */
    DRAIN(Subject.RUNNING_JOB, 4, 1, 30),
    /** Finds a node for a stored job that resumes automatically. */
    RESTART(Subject.IMAGE, 8, 2, 60),
    /** Queues or ends a stored job, as its state in Slurm demands. */
    QUEUE_CHECK(Subject.IMAGE, 8, 2, 2),
    /** Checks the ticket and the remaining time of a running Slurm job. */
    TIME_CHECK(Subject.RUNNING_JOB, 1, 5, 5),
    /** Writes a checkpoint that is due. More than two at once would only lengthen each other's pauses. */
    PROTECTION(Subject.RUNNING_JOB, 2, 1, 60),
    /** Stores or resumes all parts of a job, on its leader. */
    PART_TRANSFER(Subject.NONE),

    /** Reserves a job for one migration, with all its attempts, or for one signal. */
    ORDER(Subject.NONE),
    /** The engine moves the job to a node or into storage. */
    TRANSFER(Subject.NONE),
    /** The engine writes a checkpoint. */
    CHECKPOINT(Subject.NONE),
    /** The engine rebuilds the job from its image. */
    RESUME(Subject.NONE);

    /** The part of a status with which the result of an operation is stored and forgotten. */
    enum Subject {
        NONE,
        RUNNING_JOB,
        IMAGE
    }

    final Subject subject;

    /** Max number of steps that run at once on a node. */
    final int limit;

    /** The pause after a failure. It doubles with each further failure, up to {@link #maxRetryMillis}. */
    final long firstRetryMillis;

    final long maxRetryMillis;

    JobOperation(Subject subject) {
        this(subject, Integer.MAX_VALUE, 1, 1);
    }

    JobOperation(Subject subject, int limit, long firstRetrySeconds, long maxRetrySeconds) {
        this.subject = subject;
        this.limit = limit;
        firstRetryMillis = 1000 * firstRetrySeconds;
        maxRetryMillis = 1000 * maxRetrySeconds;
    }
}
