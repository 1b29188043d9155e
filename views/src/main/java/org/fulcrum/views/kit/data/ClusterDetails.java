package org.fulcrum.views.kit.data;

import java.util.Map;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.job.HomeJobs;

/**
 * The facts that snapshots lack, because the console must ask nodes for them. Immutable.
 *
 * @param jobs by home node
 * @param access name and role of the console's user
 * @param partners whose guests each node accepts, by node
 */
public record ClusterDetails(Map<String, HomeJobs> jobs, Access access, Map<String, NodePartners> partners) {
    /** The details before the first answer, and those of the past. */
    public static final ClusterDetails NONE = new ClusterDetails(Map.of(), Access.UNKNOWN, Map.of());

    /** Copies the maps. */
    public ClusterDetails {
        jobs = Map.copyOf(jobs);
        partners = Map.copyOf(partners);
    }
}
