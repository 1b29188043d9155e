package org.fulcrum.runtime.job.protection;

import org.fulcrum.runtime.linux.agent.ProcessId;

/**
 * A protected job of this node. The run directory has one file with these fields per guard.
 *
 * @param moveId the move that has brought the job
 * @param image the name of its directory in the checkpoint directory
 * @param listener the number under which the keeper has a copy of the listener
 * @param checkpointMillis the time of the latest checkpoint; 0 before the first one on this node
 * @param checkpointBytes the size of its image
 */
public record GuardRecord(
        String jobId,
        long epoch,
        String moveId,
        String image,
        ProcessId keeper,
        int listener,
        ProcessId guard,
        long checkpointMillis,
        long checkpointBytes) {
    GuardRecord with(ProcessId other) {
        return new GuardRecord(jobId, epoch, moveId, image, keeper, listener, other, checkpointMillis, checkpointBytes);
    }

    GuardRecord withCheckpoint(long millis, long bytes) {
        return new GuardRecord(jobId, epoch, moveId, image, keeper, listener, guard, millis, bytes);
    }
}
