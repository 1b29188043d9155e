package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.jspecify.annotations.Nullable;

/**
 * The preview of {@code drain --jobs}. The names of the components are keys of its JSON.
 *
 * @param jobs in the order of their departure
 * @param needs other users of the node, which the drain does not move
 * @param needDetails the same in parts
 * @param endSeconds the time limits that are known, since 1970, by the ids of the jobs and the subjects of the needs
 * @param partners the other nodes of this node's multi-node jobs
 */
public record JobDrainPlan(
        String node,
        List<Step> jobs,
        List<String> needs,
        List<NodeNeed> needDetails,
        Map<String, Long> endSeconds,
        List<String> partners) {

    /**
     * One job. The shown id of a part is {@code JOB/NODE}. The name of a job of Slurm begins with its id there.
     * {@code to} is null if the job would stay, and {@code (storage)} if it would hibernate. With {@code lacksRoom},
     * the job would stay, but could hibernate.
     */
    public record Step(
            String id,
            String shownId,
            String name,
            String user,
            String command,
            @Nullable String to,
            long bytes,
            List<Reason> reasons,
            double estimatedTotalMillis,
            boolean lacksRoom,
            double estimatedPauseMillis) {}
}
