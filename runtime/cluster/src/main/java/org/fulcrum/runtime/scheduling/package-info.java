/**
 * Automatic actions of a node. The node moves its processes to better nodes, selects nodes for new programs, and moves
 * all programs away while it is drained. It also stores the policy of the cluster. The decisions are made in
 * {@code core/balance}. This package provides the measured data for them and carries them out as move orders.
 *
 * <p>Threads: {@link org.fulcrum.runtime.scheduling.Steering} runs on the heartbeat's thread and never blocks it; the
 * moves end on other threads. {@link org.fulcrum.runtime.scheduling.NodeDrain} and
 * {@link org.fulcrum.runtime.scheduling.Placement} have one thread each.
 * {@link org.fulcrum.runtime.scheduling.FileSurvey} starts a thread when comparisons are due.
 *
 * <p>Lock order: first the lock of {@code Steering} or {@code NodeDrain}, then the lock of
 * {@link org.fulcrum.runtime.scheduling.PeerEstimates}. {@code Placement} has no lock. The engine takes its own lock
 * before it calls {@code Steering}.
 */
@NullMarked
package org.fulcrum.runtime.scheduling;

import org.jspecify.annotations.NullMarked;
