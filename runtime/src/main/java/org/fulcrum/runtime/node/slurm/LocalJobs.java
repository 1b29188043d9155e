package org.fulcrum.runtime.node.slurm;

import java.util.Set;
import org.fulcrum.runtime.job.Job;

/** The jobs of this node, as the handover of Slurm jobs sees them. Implementations are thread-safe. */
public interface LocalJobs {
    /** The present state of a job. */
    enum Fate {
        RUNS_HERE,
        HAS_LEFT,
        HAS_ENDED
    }

    /** Returns what has become of a job that has had its home on this node. */
    Fate fateOf(Job job);

    /** Returns the processes that a job has now. */
    Set<Integer> members(Job job);
}
