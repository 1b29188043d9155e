package org.fulcrum.runtime.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The jobs whose home is one node.
 *
 * @param jobs the living jobs, and the latest jobs that have ended; the first node of a site adds the stored jobs
 * @param obstacles why single processes cannot move, by pid
 * @param switchOff whether the machine is safe to switch off; empty if the node has not answered
 * @param obstacleKinds the word of the {@code ObstacleKind} of each examined job, by id; an empty word if it has none
 * @param restarts the protected jobs of absent nodes; only the first node of a site reports them
 */
public record HomeJobs(
        List<JobSnapshot> jobs,
        Map<Integer, String> obstacles,
        Optional<SwitchOffAnswer> switchOff,
        Traits traits,
        Map<String, String> obstacleKinds,
        List<Restart> restarts) {
    /**
     * A protected job whose node is absent.
     *
     * @param checkpoint the time of the checkpoint from which the job will restart
     * @param earliest the end of the job's lease, unless its node renews the lease
     */
    public record Restart(String jobId, Instant checkpoint, Instant earliest) {}

    /**
     * The facts about the node that decide what a console offers.
     *
     * @param canStore whether the node has a checkpoint directory
     * @param drainsJobs whether a drain of whole jobs is ordered
     * @param hibernates whether that drain stores the jobs for which no node has room
     */
    public record Traits(boolean isOfSlurm, boolean canStore, boolean drainsJobs, boolean hibernates) {
        /** The traits of a node that has not answered. */
        public static final Traits NONE = new Traits(false, false, false, false);
    }

    /** Copies the collections. */
    public HomeJobs {
        jobs = List.copyOf(jobs);
        obstacles = Map.copyOf(obstacles);
        obstacleKinds = Map.copyOf(obstacleKinds);
        restarts = List.copyOf(restarts);
    }

    /** Creates a report without kinds of obstacles and without restarts. */
    public HomeJobs(
            List<JobSnapshot> jobs,
            Map<Integer, String> obstacles,
            Optional<SwitchOffAnswer> switchOff,
            Traits traits) {
        this(jobs, obstacles, switchOff, traits, Map.of(), List.of());
    }

    /** Creates a report without traits. */
    public HomeJobs(List<JobSnapshot> jobs, Map<Integer, String> obstacles, Optional<SwitchOffAnswer> switchOff) {
        this(jobs, obstacles, switchOff, Traits.NONE);
    }
}
