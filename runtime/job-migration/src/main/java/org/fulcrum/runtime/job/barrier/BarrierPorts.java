package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.work.Workers;

/** All that a common checkpoint or restart needs from its node. A simulation replaces it. Thread-safe. */
public interface BarrierPorts {
    /** Returns the name of this node. */
    String self();

    /** Returns the threads of this node. */
    Workers workers();

    /** Connects to another node. */
    BarrierLink connect(String node) throws IOException;

    /** Returns the last known copies of the other parts of a job that runs here. */
    List<PartRoute> routesOf(Job first);

    /** Returns whether the first process of a part on this node lives. */
    boolean isAlive(Job part);

    /** Returns the jobs that run on this node. */
    List<Job> runningJobs();

    /** Writes the checkpoint of a further part, together with its peers. */
    MoveResult joinCheckpoint(Job part, CheckpointPeers peers);

    /** Puts a further part below its keeper and guard. */
    MoveResult guardPart(Job part, Protection wanted, boolean isLate);

    /** Returns the copy that a move has built for a restart. */
    RestartedCopy restartedCopy(String moveId);
}
