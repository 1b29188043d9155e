package org.fulcrum.runtime.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.reboot.Reboots;

/**
 * Queries and commands for the cluster. The home node of a process carries out the commands for this process.
 * Implementations are thread-safe. Methods that return a future do not block the caller.
 */
public interface Operator {
    /** Returns a new snapshot. May wait up to 2.5 s for other members to send their lists of processes. */
    ClusterSnapshot snapshot();

    /**
     * Calls the listener with every new snapshot, at most about 5 times per second, on a thread of the runtime.
     *
     * @return the subscription; closing the subscription ends the callbacks
     */
    Subscription subscribe(Consumer<ClusterSnapshot> listener);

    /** Runs preflight for a move without changing the process. The future may fail with {@link OperatorException}. */
    CompletableFuture<Verdict> explain(ProcessKey process, Destination to);

    /**
     * Moves a process. A refused or failed move is reported as a {@link MoveResult}. The future fails with
     * {@link OperatorException} if the home node cannot be asked, does not know the process, or does not accept the
     * user's order.
     */
    CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order);

    /** Moves a process with the default options: every blocker prevents the move. */
    default CompletableFuture<MoveResult> move(ProcessKey process, Destination to) {
        return move(process, to, MoveOrder.PLAIN);
    }

    /**
     * Cancels the move of a process, or of the job that begins with this process. The program continues where it is.
     * The future may fail with {@link OperatorException}.
     *
     * @return the target of the cancelled move
     */
    CompletableFuture<String> cancel(ProcessKey process);

    /**
     * Changes what nodes may do with a process. Some changes require the role admin. The future may fail with
     * {@link OperatorException}.
     *
     * @return the terms that apply from now on
     */
    CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change);

    /** Makes a running process of this node a managed process. The future may fail with {@link OperatorException}. */
    CompletableFuture<ProcessKey> adopt(int pid);

    /**
     * Orders a node to accept no more processes, to send away its processes, or to accept processes again. Requires the
     * role operator. The future may fail with {@link OperatorException}.
     */
    CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason);

    /**
     * Returns a preview of a drain and moves nothing. Requires the role operator. The future may fail with
     * {@link OperatorException}.
     */
    CompletableFuture<DrainPlan> drainPlan(String node);

    /**
     * Changes the policy of the whole cluster. Requires the role admin. The future may fail with
     * {@link OperatorException}.
     *
     * @param changes new values by name: {@code automation}, {@code aggressiveness}, and single parameters
     */
    CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes);

    /**
     * Detaches another site from the local site, or attaches the other site again. The order applies to all nodes of
     * the local site. Requires the role admin. The future may fail with {@link OperatorException}.
     *
     * @param site name of the other site, or {@code all}
     * @return the changed policy, which contains the names of the detached sites
     */
    CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order);

    /**
     * Removes the death of a node, or a node that is off, from the snapshots of all members. Requires the role
     * operator. The future may fail with {@link OperatorException}.
     */
    CompletableFuture<NodeLoss> dismissLoss(String node);

    /** Returns the name and the role that nodes give the user. The future may fail with {@link OperatorException}. */
    CompletableFuture<Access> access();

    /** Returns whose guests the nodes accept. Leaves out nodes that give no answer. */
    CompletableFuture<List<NodePartners>> partners();

    /** Returns the queries and orders for whole jobs. */
    Jobs jobs();

    /** Returns the queries and orders for rolling reboots. */
    Reboots reboots();

    /** Returns the past of the local site. */
    Archive archive();

    /** An active subscription to snapshots. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
