package org.fulcrum.runtime.api.job;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The jobs whose home is one node.
 *
 * @param jobs the living jobs, and the latest jobs that have ended; the first node of a site adds the stored jobs
 * @param obstacles why single processes cannot move, by pid
 * @param switchOff whether the machine is safe to switch off; empty from a node of release 0.2
 */
public record HomeJobs(List<JobSnapshot> jobs, Map<Integer, String> obstacles, Optional<SwitchOffAnswer> switchOff) {
    /** Copies the collections. */
    public HomeJobs {
        jobs = List.copyOf(jobs);
        obstacles = Map.copyOf(obstacles);
        switchOff = Objects.requireNonNullElse(switchOff, Optional.empty());
    }
}
