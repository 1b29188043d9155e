package org.fulcrum.runtime.api.part;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;

/**
 * The orders that {@link WholeJob} sends to single parts. A job without parts is its only part. Implementations are
 * thread-safe. No method blocks, and each future may fail with an {@code OperatorException}.
 */
public interface PartOrders {

    /** Checks whether a job can get a new home. The node {@link MoveCost#STORAGE} stands for a hibernation. */
    CompletableFuture<Verdict> explain(JobKey job, Destination to);

    /** Stores a job in the checkpoint directory. With {@code nohup}, the job loses the streams of its caller. */
    CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup);

    /** Lets a stored job continue on a node. A job of Slurm takes only {@link Destination.Best}. */
    CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles);

    /** Sends a signal to the processes of a job, and returns their number. */
    CompletableFuture<Integer> signal(JobKey job, int signal);

    /** Returns whether a new report shows that a job has ended. */
    CompletableFuture<Boolean> hasEnded(JobKey job);
}
