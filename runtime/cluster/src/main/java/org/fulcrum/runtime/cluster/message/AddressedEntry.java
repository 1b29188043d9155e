package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.jgroups.util.UUID;

/**
 * An entry of a gossip window together with the described member's address in the group. With this address, a node can
 * send questions to members from which it has never received a message.
 *
 * @param gossipEntry the member's figures, or its farewell
 * @param address the member's address in the group
 */
public record AddressedEntry(GossipEntry<NodeReport> gossipEntry, UUID address) {}
