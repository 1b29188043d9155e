package org.fulcrum.runtime.lifecycle.ports;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;

/** The images in the checkpoint directory, as the steps of Slurm jobs use them. Thread-safe. */
public interface StoredImages {
    /**
     * Returns the entries of one job, or all entries if the id is empty. Throws if an unreadable entry may hide that
     * one job.
     */
    List<StoreEntry> entries(String id) throws OperatorException;

    /**
     * Returns the latest image of a stored job. Only a sealed label counts, because any user can create a directory.
     */
    default Optional<StoreEntry> imageOf(String id) throws OperatorException {
        return entries(id).stream()
                .filter(entry -> entry.isJob() && entry.label().isPresent())
                .max(StoreEntry.BY_EPOCH);
    }

    /** Returns the ids of a job's further parts that are stored. */
    default List<String> storedFurtherParts(Job first) throws OperatorException {
        List<String> ids = new ArrayList<>();
        for (int position = 1; position < first.parts().size(); position++) {
            imageOf(first.idOfPart(position)).map(StoreEntry::jobId).ifPresent(ids::add);
        }
        return ids;
    }

    /** Returns whether all further parts of a job are stored. */
    default boolean hasAllFurtherParts(Job first) throws OperatorException {
        return hasImagesOfParts(first, 1, _ -> true);
    }

    /**
     * Returns whether the image of a first part contains the further parts, or these are stored, too. An image from
     * which a part has resumed does not count, because that part may have run.
     */
    default boolean isWhole(StoredJob first) throws OperatorException {
        return hasImagesOfParts(
                first.job(),
                first.parts().size() + 1,
                image -> image.lease()
                        .filter(lease -> lease.stage() != ImageLease.Stage.RESUMED)
                        .isPresent());
    }

    private boolean hasImagesOfParts(Job first, int fromPosition, Predicate<StoreEntry> counts)
            throws OperatorException {
        for (int position = fromPosition; position < first.parts().size(); position++) {
            if (imageOf(first.idOfPart(position)).filter(counts).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Resumes a job that Slurm has started on this node, and records the event.
     *
     * @param nodes those of the allocation; a checkpoint of several parts restarts on all of them
     */
    MoveResult resumeInAllocation(String id, boolean acceptsChangedFiles, List<String> nodes) throws OperatorException;

    /** Ends a stored job as if a signal had killed it. */
    void end(String id, int signal) throws OperatorException;
}
