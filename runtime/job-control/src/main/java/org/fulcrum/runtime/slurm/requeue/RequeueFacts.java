package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.work.NodeClock;

/** The sources that a {@link RequeueCheck} reads. A survey provides them without a daemon. */
interface RequeueFacts {
    String self();

    NodeClock clock();

    SlurmController slurm();

    ClusterFacts cluster();

    Optional<SlurmAllocation> allocationOf(Job job);

    Set<Integer> members(Job job);

    /** Returns the text of a batch script. */
    String script(SlurmSettings settings, String slurmId);

    /** Returns whether {@code sbatch --test-only} may run, which uses up a job id, and runs the site's plugins. */
    default boolean mayTestSubmissions() {
        return true;
    }

    /** Returns why the user of a job cannot open one of some files on this node. */
    Optional<String> openingObstacle(Job job, List<FileOpening> files) throws IOException;
}
