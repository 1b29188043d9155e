/**
 * Membership with JGroups: the protocol stack, its encrypted sockets, merges of split groups, and the relay to other
 * sites.
 *
 * <p>News arrive on the threads of JGroups. Code that receives them must not block.
 */
@NullMarked
package org.fulcrum.runtime.cluster.group;

import org.jspecify.annotations.NullMarked;
