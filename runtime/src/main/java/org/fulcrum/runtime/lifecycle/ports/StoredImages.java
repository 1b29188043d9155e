package org.fulcrum.runtime.lifecycle.ports;

import java.util.List;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.store.StoreEntry;

/** The images in the checkpoint directory, as the steps of Slurm jobs use them. Thread-safe. */
public interface StoredImages {
    /**
     * Returns the entries of one job, or all entries if the id is empty. Throws if an unreadable entry may hide that
     * one job.
     */
    List<StoreEntry> entries(String id) throws OperatorException;

    /** Resumes a job that Slurm has started on this node, and records the event. */
    MoveResult resumeInAllocation(String id, boolean acceptsChangedFiles) throws OperatorException;

    /** Ends a stored job as if a signal had killed it. */
    void end(String id, int signal) throws OperatorException;
}
