package org.fulcrum.runtime.job;

/** The points in the move of a job at which tests can make something fail. The names are in the order of the move. */
public enum JobFaultPoint {
    /** Old home: all processes are frozen. */
    JOB_FROZEN,
    /** New home: the keeper, the agents and the files exist. */
    JOB_FILES_CREATED,
    /** Old home: all pages are sent. */
    JOB_SENT,
    /** New home: the copy is complete and recorded; the old home does not know this yet. */
    JOB_PREPARED,
    /** Old home: the commit is recorded; the new home does not know this yet. */
    JOB_HANDED_OVER,
    /** New home: the job is recorded as running, but has not resumed yet. */
    JOB_RUNNING,
    /** Old home: the job is recorded as gone, but its processes still exist. */
    JOB_LEFT,
    /** Old home: the lease says that the job is stored; this node has not recorded that yet. */
    JOB_STORED,
    /** New home: this node has taken the lease of a stored job, and has built nothing yet. */
    JOB_TAKEN,
    /** New home: the lease says that the job has resumed; this node has not recorded that yet. */
    JOB_RESUMED,
    /** Home of a protected job: the new undo log has begun; no further part has reported its open files yet. */
    JOB_LOG_BEGUN,
    /**
     * Home of a protected job: the image of a checkpoint is written, and the job runs again; the previous checkpoint
     * still counts.
     */
    JOB_CHECKPOINT_WRITTEN,
    /** New home of a protected job: its files are as at the checkpoint, but its undo logs still count. */
    JOB_ROLLED_BACK
}
