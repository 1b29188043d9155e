/**
 * Decides on which node a process should run, and gives the reasons in words and numbers. docs/engineers/balancing.md
 * describes the model.
 *
 * <p>{@link org.fulcrum.runtime.core.balance.Balance} selects the processes that should leave a node, and their
 * targets. {@link org.fulcrum.runtime.core.balance.AdmissionRule} decides whether the target accepts a process.
 * {@link org.fulcrum.runtime.core.balance.BestNode} selects the node for a new process, or for a move to "best".
 * {@link org.fulcrum.runtime.core.balance.DrainPlanner} plans how a node is emptied.
 *
 * <p>All of them compare nodes by the same cost, {@link org.fulcrum.runtime.core.balance.MarginalCost}, and by the same
 * estimate of a process's speed, {@link org.fulcrum.runtime.core.balance.Pace}.
 *
 * <p>Two tables store data between decisions. {@link org.fulcrum.runtime.core.balance.SentProcesses} has the processes
 * that were sent to other nodes. {@link org.fulcrum.runtime.core.balance.Trust} has how reliable the reports of other
 * nodes were. These tables are not thread-safe. All other types are pure functions and can be used by any thread.
 */
@NullMarked
package org.fulcrum.runtime.core.balance;

import org.jspecify.annotations.NullMarked;
