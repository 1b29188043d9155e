package org.fulcrum.runtime.api.job;

import java.util.List;
import java.util.Map;

/**
 * The jobs whose home is one node.
 *
 * @param jobs the living jobs, and the latest jobs that have ended
 * @param obstacles why single processes cannot move, by pid
 */
public record HomeJobs(List<JobSnapshot> jobs, Map<Integer, String> obstacles) {
    /** Copies the collections. */
    public HomeJobs {
        jobs = List.copyOf(jobs);
        obstacles = Map.copyOf(obstacles);
    }
}
