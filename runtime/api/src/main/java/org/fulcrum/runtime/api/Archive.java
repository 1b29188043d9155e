package org.fulcrum.runtime.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.job.JobSnapshot;

/**
 * The past of the local site, as its nodes have stored it. Implementations are thread-safe. No method blocks, and each
 * future may fail with {@link OperatorException}.
 */
public interface Archive {

    /** Time for which nodes store events. */
    Duration EVENT_AGE = Duration.ofHours(24);

    /** Time for which nodes store what {@link #snapshotAt} needs. */
    Duration SNAPSHOT_AGE = Duration.ofHours(6);

    /** Returns the events since a time that the user may see. */
    CompletableFuture<EventList> events(Instant since);

    /** Returns the figures of a node during the last hour, oldest first. Times without the node have no sample. */
    CompletableFuture<List<NodeSample>> nodeSamples(String node);

    /** Returns the totals of the last hour, oldest first. */
    CompletableFuture<List<ClusterSample>> clusterSamples();

    /** Returns the nodes and programs as they were at a time, or shortly before. */
    CompletableFuture<ClusterSnapshot> snapshotAt(Instant time);

    /** Returns the jobs that belong to {@link #snapshotAt} the same time. */
    CompletableFuture<List<JobSnapshot>> jobsAt(Instant time);

    /** The cluster at an earlier time. */
    record Past(ClusterSnapshot snapshot, List<JobSnapshot> jobs) {}

    /** Returns both {@link #snapshotAt} and {@link #jobsAt}. */
    default CompletableFuture<Past> pastAt(Instant time) {
        return snapshotAt(time).thenCombine(jobsAt(time), Past::new);
    }
}
