package org.fulcrum.runtime.job.barrier;

import java.util.List;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.store.CheckpointHome;

/** The copy of a part that a restart has built on this node. It is frozen, and its network is closed. */
public interface RestartedCopy {
    /** Returns where this copy receives its packets. */
    PartRoute route();

    /** Replaces the routes of the image, so that no copy from before the restart can reach this one. */
    void connect(List<PartRoute> all);

    /** Connects the guard of a further part to that of the first part. */
    void follow(CheckpointHome home) throws JobRefused;

    /** Begins the undo log. {@code epoch} is that of the first part. */
    void beginLog(long epoch) throws JobRefused;

    /**
     * Fails unless the part has a deadline. The first guard gives all parts their deadlines before the first part runs.
     */
    void requireLease() throws JobRefused;
}
