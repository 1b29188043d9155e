/**
 * The control plane: the members of the cluster and the small messages that they send to each other. Only this package
 * uses JGroups and Kryo.
 *
 * <p>Gossip: each second, a member sends up to 32 entries of its member table to one randomly chosen member
 * ({@code GossipCodec}). It also sends its own {@link org.fulcrum.runtime.cluster.message.NodeReport}, with the lists
 * of its processes, to at most 8 members. Both are sent unreliably and out of band, because the next message replaces
 * them. A member that needs more lists asks for them.
 *
 * <p>Threads: news arrive on JGroups' threads and are decoded there. Reports are passed on directly on that thread, so
 * the code that receives them must not block.
 */
@NullMarked
package org.fulcrum.runtime.cluster;

import org.jspecify.annotations.NullMarked;
