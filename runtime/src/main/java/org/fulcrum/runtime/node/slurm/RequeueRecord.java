package org.fulcrum.runtime.node.slurm;

import org.fulcrum.runtime.job.Job;

/**
 * The stored state of a {@link Requeue}. Everything else is read from Slurm and from the control groups.
 *
 * @param target the node on which the job must get its next allocation
 * @param cores the cores to reserve on the first target; 0 for the whole node
 * @param restarts Slurm's count of requeues during the allocation that must end
 * @param endMillis the end of the job's time, in milliseconds since 1970; 0 if it has no limit
 * @param drainReason the reason of a drain in Slurm that was lifted for the job, or empty
 */
public record RequeueRecord(
        Job job,
        Stage stage,
        String firstTarget,
        String target,
        int cores,
        int restarts,
        long endMillis,
        boolean wasRequeueable,
        String drainReason) {
    /** The stages, in their order. */
    public enum Stage {
        /** The first allocation is untouched. A failure returns the processes to it. */
        PREPARING,
        /** Slurm may have requeued the job. The job needs a new allocation. */
        REQUEUING,
        /** The job has an allocation, or has ended. Only the cleanup is left. */
        DONE
    }

    RequeueRecord with(Stage next) {
        return new RequeueRecord(
                job, next, firstTarget, target, cores, restarts, endMillis, wasRequeueable, drainReason);
    }

    RequeueRecord withTarget(String node, int restartsSoFar) {
        return new RequeueRecord(
                job, stage, firstTarget, node, cores, restartsSoFar, endMillis, wasRequeueable, drainReason);
    }

    RequeueRecord withDrainReason(String reason) {
        return new RequeueRecord(job, stage, firstTarget, target, cores, restarts, endMillis, wasRequeueable, reason);
    }

    /** Returns the remaining time plus {@code extraMinutes}, as Slurm reads it. Slurm counts whole minutes. */
    String minutesLeft(int extraMinutes) {
        return endMillis == 0
                ? "UNLIMITED"
                : Long.toString(
                        Math.max(1, Math.ceilDiv(endMillis - System.currentTimeMillis(), 60_000)) + extraMinutes);
    }
}
