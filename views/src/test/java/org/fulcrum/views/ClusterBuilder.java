package org.fulcrum.views;

import java.time.Instant;
import java.util.List;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * Builds the snapshot of a cluster that the console {@code console} sees. By default, the cluster has the nodes n1, n2
 * and n3 and the console, no processes, and a policy that was never changed.
 */
public final class ClusterBuilder {
    private List<NodeSnapshot> nodes =
            List.of(Samples.node("n1"), Samples.node("n2"), Samples.node("n3"), Samples.observer("console"));
    private List<ProcessSnapshot> processes = List.of();
    private List<Activity> activities = List.of();
    private List<Recommendation> recommendations = List.of();
    private PolicySnapshot policy = Samples.policy("full", 0);
    private List<SiteSnapshot> sites = List.of();
    private List<NodeLoss> losses = List.of();
    private Instant takenAt = Samples.TAKEN_AT;

    public ClusterBuilder nodes(NodeSnapshot... value) {
        nodes = List.of(value);
        return this;
    }

    /** Sets the nodes n1, n2 and n3 and the console, with the given availability of n2. */
    public ClusterBuilder availabilityOfN2(NodeAvailability value) {
        NodeSnapshot n2 = new NodeBuilder("n2").availability(value).build();
        return nodes(Samples.node("n1"), n2, Samples.node("n3"), Samples.observer("console"));
    }

    public ClusterBuilder processes(ProcessSnapshot... value) {
        processes = List.of(value);
        return this;
    }

    public ClusterBuilder activities(Activity... value) {
        activities = List.of(value);
        return this;
    }

    public ClusterBuilder recommendations(Recommendation... value) {
        recommendations = List.of(value);
        return this;
    }

    public ClusterBuilder policy(PolicySnapshot value) {
        policy = value;
        return this;
    }

    public ClusterBuilder sites(SiteSnapshot... value) {
        sites = List.of(value);
        return this;
    }

    public ClusterBuilder losses(NodeLoss... value) {
        losses = List.of(value);
        return this;
    }

    public ClusterBuilder after(long seconds) {
        takenAt = Samples.TAKEN_AT.plusSeconds(seconds);
        return this;
    }

    public SnapshotIndex index() {
        return new SnapshotIndex(build());
    }

    public ClusterSnapshot build() {
        return new ClusterSnapshot(
                takenAt, "console", nodes, processes, activities, recommendations, policy, sites, losses);
    }
}
