package org.fulcrum.runtime.lifecycle.ports;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.security.Caller;

/** The nodes of the local site, including this one. Thread-safe. */
public interface SiteNodes {
    /** A node that accepts jobs. A silent node may be off. */
    record Candidate(String name, NodeReading reading, boolean isSilent) {}

    /** Returns whether a node belongs to the site. */
    boolean contains(String node);

    /** Returns the nodes that accept the jobs of this node. */
    List<Candidate> openNodes();

    /** Returns the nodes that can store jobs and have sent news just now. This node is first, if it is one of them. */
    List<String> storingNodes();

    /** Returns whether this node does the work for stored jobs that only one node of the site must do. */
    boolean isFirstStoringNode();

    /** Asks all nodes, and returns the one on which a job has processes. */
    Optional<String> livingHome(String jobId);

    /** Like {@link #livingHome}, but empty while the job moves. */
    Optional<String> settledHome(String jobId);

    /** Asks the nodes where the parts of a job are, by their ids. An unknown part may be missing. */
    Map<String, PartPlace> placesOfParts(String jobId);

    /**
     * Asks the nodes for the last epoch in which a job has had a home; 0 if none knows the job.
     *
     * @param skipsSilentNodes whether a node that may be dead must not delay the answer
     */
    long lastEpoch(String jobId, boolean skipsSilentNodes);

    /** Sends a request. The result fails with an {@code OperatorException}. */
    <R> CompletableFuture<R> order(String node, JobRequest<R> order, Caller caller);

    /** Sends a hint that may get lost. Does not wait. */
    void hint(String node, JobRequest<?> hint);
}
