package org.fulcrum.runtime.sim;

import java.util.List;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;

/**
 * Simulates in virtual time what nodes know about each other, and how old this knowledge is. Nodes are identified by
 * number.
 */
interface GossipModel {
    /**
     * Called at each heartbeat of a node, after the node has measured itself. The node then sends a part of its
     * knowledge to another node.
     */
    void beat(int node, NodeView self, double now);

    /**
     * Called when a node receives data about another node outside gossip: with the answer to a request, or with the
     * calls of a guest.
     */
    void learn(int node, int about, NodeView view, double now);

    /** Returns what a node knows about the other nodes. */
    List<KnownNode> knownNodes(int node, double now);
}
