package org.fulcrum.runtime.node.slurm;

/** The points in the handover of a Slurm job at which tests can make something fail, in their order. */
public enum SlurmFaultPoint {
    /** The reservation exists. */
    SLURM_RESERVED,
    /** The processes have left Slurm's control groups. */
    SLURM_DETACHED,
    /** The job is requeued and held. */
    SLURM_REQUEUED,
    /** The job may start in the reservation. */
    SLURM_RELEASED,
    /** The job has its new allocation, but its processes have not moved. */
    SLURM_ALLOCATED,
    /** The processes are in the new allocation, and the reservation still exists. */
    SLURM_MOVED
}
