package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;

/** The other parts of a job, during one checkpoint. All parts make the same calls in the same order. */
public interface CheckpointPeers {

    /** The peers of a job with one node. */
    CheckpointPeers NONE = new CheckpointPeers() {
        @Override
        public List<Reason> meet(List<Reason> blockers, boolean isPaused) {
            return blockers;
        }

        @Override
        public void commit(StoredJob own, LabelWriter writer) throws IOException {
            writer.write(own);
        }
    };

    /** Writes the job's label. */
    interface LabelWriter {
        /** Throws {@link NotCommitted} if the earlier label certainly still counts. */
        void write(StoredJob label) throws IOException;
    }

    /** Ends a checkpoint whose files no label names. */
    final class NotCommitted extends IOException {

        private static final long serialVersionUID = 1L;

        /** Creates the exception. */
        public NotCommitted(String cause) {
            super(cause);
        }
    }

    /** Returns the copy of the first part, if this part is a further one. */
    default Optional<CheckpointHome> leader() {
        return Optional.empty();
    }

    /**
     * Waits until all parts have made this call, and returns the blockers of all of them.
     *
     * @param isPaused whether the job is frozen, so that the wait times out after 30 s
     */
    List<Reason> meet(List<Reason> blockers, boolean isPaused) throws IOException;

    /** Returns when the job's label names the image of this part. Only the first part uses its writer. */
    void commit(StoredJob own, LabelWriter writer) throws IOException;
}
