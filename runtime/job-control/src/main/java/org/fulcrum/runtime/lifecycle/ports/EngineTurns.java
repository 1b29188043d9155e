package org.fulcrum.runtime.lifecycle.ports;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;

/**
 * Calls the engine, and shows each call in the job's status. One move or checkpoint of a job runs at a time, and a move
 * waits for a checkpoint. A resume builds another copy, so only a second resume conflicts with it. Thread-safe.
 */
public record EngineTurns(JobController controller, JobMoves moves) implements JobTransport {
    @Override
    public Verdict explain(Job job, Optional<String> node, JobMoves.Options options) {
        return moves.explain(job, node, options);
    }

    @Override
    public MoveResult move(Job job, String node, JobMoves.Options options, Consumer<Reason> warnings)
            throws OperatorException {
        if (!controller.claim(job.id(), JobOperation.TRANSFER, _ -> true)) {
            return new MoveResult.Refused(
                    List.of(Reason.blocker("not-now", "job " + job.label() + " is moving already")));
        }
        try {
            controller.awaitStep(job.id(), JobOperation.CHECKPOINT);
            return moves.move(job, node, options, warnings);
        } finally {
            controller.release(job.id(), JobOperation.TRANSFER);
        }
    }

    /** Writes a checkpoint after the present one, unless the job is moving. */
    public MoveResult checkpoint(Job job) {
        return inTurn(job, () -> moves.checkpoints().take(job));
    }

    /** Like {@link #checkpoint}, for a further part. */
    public MoveResult joinCheckpoint(Job part, CheckpointPeers peers) {
        return inTurn(part, () -> moves.checkpoints().join(part, peers));
    }

    private MoveResult inTurn(Job job, Supplier<MoveResult> checkpoint) {
        while (!controller.claim(job.id(), JobOperation.CHECKPOINT, status -> !status.has(JobOperation.TRANSFER))) {
            if (controller.status(job.id()).has(JobOperation.TRANSFER)) {
                return busy(job.id(), "is moving; try again later");
            }
            controller.awaitStep(job.id(), JobOperation.CHECKPOINT);
        }
        try {
            return checkpoint.get();
        } finally {
            controller.release(job.id(), JobOperation.CHECKPOINT);
        }
    }

    /** Carries out {@link JobStorage#resume}. */
    public MoveResult resume(StoreEntry entry, JobStorage.ResumeOptions options) throws OperatorException {
        if (!controller.claim(entry.jobId(), JobOperation.RESUME, _ -> true)) {
            return busy(entry.jobId(), "is resuming already");
        }
        try {
            return moves.storage().resume(entry, options);
        } finally {
            controller.release(entry.jobId(), JobOperation.RESUME);
        }
    }

    private static MoveResult busy(String id, String cause) {
        return new MoveResult.Refused(List.of(Obstacle.BUSY.blocker("job " + id + " " + cause)));
    }
}
