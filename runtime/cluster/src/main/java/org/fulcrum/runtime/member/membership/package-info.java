/**
 * The membership of a node or console in the cluster. {@link org.fulcrum.runtime.member.membership.Heartbeat} sends
 * this member's report and gossip once per second. {@link org.fulcrum.runtime.member.membership.ClusterState} stores
 * what this member knows about the others, and creates the snapshots that operators see. Its methods are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.member.membership;

import org.jspecify.annotations.NullMarked;
