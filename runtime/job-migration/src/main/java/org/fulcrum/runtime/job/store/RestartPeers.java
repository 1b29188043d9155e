package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.util.Optional;

/** The other parts of a job, during one resume. They matter only for a checkpoint of several parts. */
public interface RestartPeers {

    /** The peers of a job or a part that resumes alone. */
    RestartPeers NONE = new RestartPeers() {};

    /** Fails if the resume is no longer wanted. */
    interface Cancellation {
        void check() throws IOException;
    }

    /** Returns the copy of the first part, if this part is a further one. That copy has the lease. */
    default Optional<CheckpointHome> leader() {
        return Optional.empty();
    }

    /** Follows the rollback. Lets other nodes build the further parts. */
    default void begin(CheckpointHome home) throws IOException {}

    /**
     * Follows the build of this part. Returns when all parts are built, have their routes, and have reported their open
     * files to the undo log. A further part also waits for the commit of the first part.
     *
     * @param moveId the move that has built this part
     */
    default void meet(String moveId, Cancellation cancellation) throws IOException {}
}
