package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;

/** Takes jobs out of the checkpoint directory. A move to {@code Job.STORAGE} puts them there. Thread-safe. */
public interface JobStorage {
    /**
     * Options of a resume.
     *
     * @param acceptsChangedFiles accepts that files have changed which the job has open
     * @param allowsCpuMismatch accepts a processor that lacks instructions that the job may use
     * @param partNodes for a checkpoint of several parts, the possible homes of each further part, the best one first
     */
    record ResumeOptions(
            boolean acceptsChangedFiles, boolean allowsCpuMismatch, MoveCause cause, List<List<String>> partNodes) {

        /** Creates the options for an image without further parts. */
        public ResumeOptions(boolean acceptsChangedFiles, boolean allowsCpuMismatch, MoveCause cause) {
            this(acceptsChangedFiles, allowsCpuMismatch, cause, List.of());
        }
    }

    /**
     * Lets a job continue on this node, and waits for the result. A job that is refused stays stored.
     *
     * @throws OperatorException {@code in-doubt} if the job stays frozen until the checkpoint directory answers
     */
    MoveResult resume(StoreEntry entry, ResumeOptions options) throws OperatorException;

    /** Cancels the resume of a job on this node. */
    void cancelResume(String jobId, String by, boolean isOperator) throws OperatorException;

    /** Ends a job as if a signal had killed it, and removes its image. */
    void end(StoreEntry entry, int signal) throws OperatorException;

    /** Lets a job count as stored again, although a node that has not returned may have resumed it. */
    void release(StoreEntry entry) throws OperatorException;

    /** Sets or removes the mark of {@link StoreEntry#isCancelled}. */
    void setCancelled(StoreEntry entry, boolean isCancelled) throws OperatorException;

    /** Replaces the label of an entry. Fails if the lease has changed since the listing. */
    void relabel(StoreEntry entry, StoredJob label) throws OperatorException, IOException;

    /**
     * Finishes the interrupted work of this node on some entries, and seals them with the newest key. Returns the
     * failures.
     */
    List<String> tidy(List<StoreEntry> entries) throws IOException;
}
