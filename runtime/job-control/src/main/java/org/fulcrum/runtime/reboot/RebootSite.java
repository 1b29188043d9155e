package org.fulcrum.runtime.reboot;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;

/** All that a rolling reboot needs from its node and its site. A simulation replaces it. Thread-safe. */
public interface RebootSite {
    /** Returns the name of this node. */
    String self();

    /** Returns the other nodes of the site that are present, each with whether it is open. */
    Map<String, Boolean> otherNodes();

    /** Returns whether the release of a node can take over a reboot. */
    boolean canLead(String node);

    /** Sends a request. The answer fails after 25 s at the latest. */
    <R> CompletableFuture<R> send(String node, NodeRequest<R> request, Caller caller);

    /** Returns the clocks of this node. */
    NodeClock clock();

    /** Returns the threads of this node. */
    Workers workers();
}
