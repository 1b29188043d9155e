package org.fulcrum.runtime.api.request;

import java.time.Instant;
import java.util.List;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.reboot.RebootProgress;

/**
 * A request that the user's own member answers from the answers of nodes. It never travels between members, and needs
 * no permission of its own: each node checks what it is asked.
 *
 * @param <R> the type of the result
 */
public sealed interface Query<R> extends Request<R> {
    /** Returns the events since a time. */
    record Events(Instant since) implements Query<EventList> {}

    /** Returns the figures of a node during the last hour. */
    record NodeSamples(String node) implements Query<List<NodeSample>> {}

    /** Returns the totals of the last hour. */
    record ClusterSamples() implements Query<List<ClusterSample>> {}

    /** Returns the latest decisions of load balancing, and the gains of the last week. */
    record Balancing() implements Query<BalancingHistory> {}

    /** Returns the cluster at an earlier time. */
    record PastAt(Instant time) implements Query<PastCluster> {}

    /** Returns whose guests the nodes of all sites accept. */
    record AllPartners() implements Query<List<NodePartners>> {}

    /** Returns the preview of a drain, with the programs that Fulcrum does not manage. */
    record PlanSwitchOff(JobRequest.PlanJobDrain drain) implements Query<SwitchOffPlan> {}

    /** Returns the progress of a drain, with the programs that Fulcrum does not manage. */
    record ShowSwitchOff() implements Query<SwitchOffState> {}

    /** Sends a request about a rolling reboot, and returns the status as a console needs it. */
    record ProgressAfter(RebootRequest.WithStatus request) implements Query<RebootProgress> {}
}
