package org.fulcrum.runtime.slurm;

/** The points in the handover of a Slurm job at which tests can make something fail, in their order. */
public enum SlurmFaultPoint {
    /** The reservation exists. */
    SLURM_RESERVED,
    /** The processes have left Slurm's control groups. */
    SLURM_DETACHED,
    /** The job is stored, and still has its allocation. */
    SLURM_STORED,
    /** The job is requeued. */
    SLURM_REQUEUED,
    /** The job may start in the reservation. */
    SLURM_RELEASED,
    /** The stored job waits in the queue. */
    SLURM_QUEUED,
    /** The job has its new allocation, but its processes have not moved. */
    SLURM_ALLOCATED,
    /** The processes are in the new allocation, and the reservation still exists. */
    SLURM_MOVED,
    /** A stored job runs in its new allocation, and its ticket is still open. */
    SLURM_RESUMED,
    /** A job that cannot resume has got its ticket, but still has its allocation. */
    SLURM_GIVEN_UP
}
