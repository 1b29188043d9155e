package org.fulcrum.runtime.api.request;

import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Verdict;

/**
 * What a person wants to happen to a job. A {@link JobOrder} carries the action to its leader, and a {@link PartStep}
 * from there to the node of each part.
 *
 * @param <R> the type of the result
 */
public sealed interface JobAction<R> {
    /** Checks a migration or a hibernation. Without a target, runs only the checks that need none. */
    record Explain(Optional<Destination> to, JobOptions options) implements JobAction<Verdict> {}

    /** Migrates one part. */
    record Migrate(Destination to, JobOptions options) implements JobAction<MoveResult> {}

    /** Stores a job. If one part stays on its node, the others resume. */
    record Hibernate(JobOptions options) implements JobAction<MoveResult> {}

    /** Writes a checkpoint of a protected job. */
    record Checkpoint() implements JobAction<MoveResult> {}

    /** Resumes a stored job. A Slurm job takes only {@link Destination.Best}. */
    record Resume(Destination to, JobOptions options) implements JobAction<MoveResult> {}

    /**
     * Queues a job that has timed out as a new Slurm job, and returns the id of that job. With 0 minutes, the job gets
     * its former limit.
     */
    record Resubmit(long minutes, boolean acceptsChangedFiles) implements JobAction<String> {}

    /** Changes what happens to a running Slurm job at its time limit. With 0 minutes, its total time stays. */
    record Update(long totalMinutes, Optional<Boolean> storesAtTimeout) implements JobAction<String> {}

    /** Sends a signal, and returns the number of processes. Waits at most 60 s for the end of a migration. */
    record Signal(int signal) implements JobAction<Integer> {}

    /** Cancels a migration, a handover, a hibernation or a resume, and returns its targets. */
    record Cancel() implements JobAction<String> {}
}
