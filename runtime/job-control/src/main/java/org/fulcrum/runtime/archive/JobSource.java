package org.fulcrum.runtime.archive;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.job.Job;

/** Gives the archive the jobs of this node. Thread-safe. */
public interface JobSource {
    /** Returns the living jobs. Does not block. */
    List<Job> running();

    /** Searches for the processes of some jobs, and returns them by the ids of the jobs. */
    Map<String, Set<Integer>> members(List<Job> jobs);
}
