package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.security.Caller;

/** Answers questions about the past, and records orders. The methods run on virtual threads and may block. */
public interface ArchiveRequests {

    /** The parts of a node's archive. The order is part of the wire format. */
    enum Part {
        LOSSES,
        EVENTS,
        NODE_SAMPLES,
        CLUSTER_SAMPLES,
        SNAPSHOT
    }

    /** Returns one page of what a caller may see. */
    ControlMessage.ArchiveAnswer read(ControlMessage.ArchiveQuestion question, Caller caller) throws OperatorException;

    /** Returns this node's copy of the history of load balancing, as a caller may see it. */
    BalancingHistory balancing(Caller caller);

    /** Dismisses the death of a node, and returns the dismissed loss. */
    ControlMessage.ArchiveAnswer dismiss(long questionId, String node) throws OperatorException;

    /** Receives each permitted request other than a move, with its answer. */
    void requestEnded(Envelope request, ControlMessage.Answer answer);
}
