package org.fulcrum.runtime.api.operator;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RequestSender;

/**
 * The past of the local site, as its nodes have stored it. Implementations are thread-safe. No method blocks, and each
 * future may fail with {@link OperatorException}.
 */
public interface Archive extends RequestSender {

    /** Time for which nodes store events. */
    Duration EVENT_AGE = Duration.ofHours(24);

    /** Time for which nodes store what {@link #pastAt} needs. */
    Duration SNAPSHOT_AGE = Duration.ofHours(6);

    /** Returns the events since a time that the user may see. */
    default CompletableFuture<EventList> events(Instant since) {
        return sendToSite(new Query.Events(since));
    }

    /** Returns the figures of a node during the last hour, oldest first. Times without the node have no sample. */
    default CompletableFuture<List<NodeSample>> nodeSamples(String node) {
        return sendToSite(new Query.NodeSamples(node));
    }

    /** Returns the totals of the last hour, oldest first. */
    default CompletableFuture<List<ClusterSample>> clusterSamples() {
        return sendToSite(new Query.ClusterSamples());
    }

    /** Returns the latest decisions of load balancing, and the gains of the last week. */
    default CompletableFuture<BalancingHistory> balancing() {
        return sendToSite(new Query.Balancing());
    }

    /** Returns the nodes, programs and jobs as they were at a time, or shortly before. */
    default CompletableFuture<PastCluster> pastAt(Instant time) {
        return sendToSite(new Query.PastAt(time));
    }
}
