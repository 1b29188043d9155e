package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.List;

/** The connection to Slurm's controller. A command that fails throws {@link SlurmException}. Thread-safe. */
public interface SlurmLink {
    /** Runs a command such as {@code scontrol}, and returns its output. */
    String run(List<String> words) throws IOException;

    /** Returns the jobs that some options of squeue select. */
    List<SlurmJob> jobs(String... options) throws IOException;

    /** Returns the list of nodes that a job must not use. */
    default String excludedNodes(SlurmJob job) throws IOException {
        return job.demands().excludedNodes();
    }
}
