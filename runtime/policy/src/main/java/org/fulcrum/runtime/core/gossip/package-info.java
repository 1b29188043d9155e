/**
 * A node's knowledge about all members of the cluster, and what it sends to others. Each second, a node sends up to 32
 * entries of its member table to one random member. These are its own entry, urgent entries and the newest ones. The
 * receiver stores each entry that is newer than its own.
 *
 * <p>A member stays visible while its latest entry is recent enough. If a member is missing in the JGroups view, this
 * does not prove that the member is dead. This package has no side effects and is not thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.core.gossip;

import org.jspecify.annotations.NullMarked;
