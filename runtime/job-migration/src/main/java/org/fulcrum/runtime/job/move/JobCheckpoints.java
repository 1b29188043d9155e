package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;

/** The checkpoints of protected jobs. Thread-safe. */
public interface JobCheckpoints {
    /**
     * The protection of a job on this node.
     *
     * @param isUsable whether the job would restart after a crash now
     * @param millis the time of its latest checkpoint on this node, or of the one from which it has resumed; 0 for none
     * @param cause why the checkpoint is not usable; may be empty
     */
    record Status(boolean isUsable, long millis, long bytes, String cause) {}

    /** The cause with which a job with several parts withdraws its checkpoint before one of them moves. */
    String PART_MOVES = "one of its parts has moved, and its next checkpoint follows when all parts run";

    /**
     * Writes a checkpoint of a protected job, and waits for the result. The job continues in any case. The first of
     * several parts leads a checkpoint of all parts.
     */
    MoveResult take(Job job);

    /** Like {@link #take}, for a further part. */
    MoveResult join(Job part, CheckpointPeers peers);

    /** Gives the further parts of a job their guards. With {@code isLate}, their programs may have started. */
    MoveResult guardFurtherParts(Job first, boolean isLate);

    /** Returns the protection of a job that runs on this node. Does not wait. */
    Optional<Status> statusOf(Job job);

    /** Returns whether a protected job that has died on this node has a usable checkpoint. Waits for one listing. */
    boolean restarts(Job job);

    /** Returns when a job that runs on this node can no longer restart from its checkpoint. Confirms a deferred end. */
    void withdraw(Job job, String cause);

    /** Kills a job with its keeper, as a crash would. The job's checkpoint stays as it is. */
    void abort(Job job);

    /** Replaces the guards that were killed. Returns whether a job has ended whose directory needs {@link #settle}. */
    boolean tendGuards();

    /**
     * Removes the directories of the protected jobs that have ended on this node, and lets those restart that have
     * died.
     */
    void settle(List<StoreEntry> entries) throws IOException;

    /** Lets a job count as stored whose lease has ended. Returns false if the lease has changed meanwhile. */
    boolean expire(StoreEntry entry) throws IOException;

    /** Stores the proof that the home of a part of an entry was switched off after the entry was listed. */
    void noteNodeOff(StoreEntry entry, int position) throws IOException;

    /** Removes what rollbacks have kept for 7 days. */
    void removeRolledBackFiles() throws IOException;
}
