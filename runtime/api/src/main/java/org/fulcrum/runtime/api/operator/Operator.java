package org.fulcrum.runtime.api.operator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RequestSender;

/**
 * Queries and commands for the cluster. The home node of a process carries out the commands for this process.
 * Implementations are thread-safe. Methods that return a future do not block the caller.
 */
public interface Operator extends RequestSender {
    /** Returns a new snapshot. May wait up to 2.5 s for other members to send their lists of processes. */
    ClusterSnapshot snapshot();

    /**
     * Calls the listener with every new snapshot, at most about 5 times per second, on a thread of the runtime.
     *
     * @return the subscription; closing the subscription ends the callbacks
     */
    Subscription subscribe(Consumer<ClusterSnapshot> listener);

    /** Runs preflight for a move without changing the process. The future may fail with {@link OperatorException}. */
    default CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        return sendTo(process.home(), new ProcessRequest.ExplainProcess(process.pid(), Optional.of(to)));
    }

    /**
     * Moves a process. A refused or failed move is reported as a {@link MoveResult}. The future fails with
     * {@link OperatorException} if the home node cannot be asked, does not know the process, or does not accept the
     * user's order.
     */
    default CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return sendTo(process.home(), new ProcessRequest.MigrateProcess(process.pid(), to, order));
    }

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
    default CompletableFuture<String> cancel(ProcessKey process) {
        return sendTo(process.home(), new ProcessRequest.CancelMove(process.pid()));
    }

    /**
     * Changes what nodes may do with a process. Some changes require the role admin. The future may fail with
     * {@link OperatorException}.
     *
     * @return the terms that apply from now on
     */
    default CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        return sendTo(process.home(), new ProcessRequest.ChangeTerms(process.pid(), change));
    }

    /**
     * Orders a node to accept no more processes, to send away its processes, or to accept processes again. Requires the
     * role operator. The future may fail with {@link OperatorException}.
     */
    default CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        return sendTo(node, new NodeRequest.ChangeAvailability(order, reason));
    }

    /**
     * Returns a preview of a drain and moves nothing. Requires the role operator. The future may fail with
     * {@link OperatorException}.
     */
    default CompletableFuture<DrainPlan> drainPlan(String node) {
        return sendTo(node, new NodeRequest.PlanDrain());
    }

    /**
     * Changes the policy of the whole cluster. Requires the role admin. The future may fail with
     * {@link OperatorException}.
     *
     * @param changes new values by name: {@code automation}, {@code aggressiveness}, and single parameters
     */
    default CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        return sendToSite(new PolicyRequest.ChangePolicy(changes));
    }

    /**
     * Detaches another site from the local site, or attaches the other site again. The order applies to all nodes of
     * the local site. Requires the role admin. The future may fail with {@link OperatorException}.
     *
     * @param site name of the other site, or {@code all}
     * @return the changed policy, which contains the names of the detached sites
     */
    default CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        return sendToSite(new PolicyRequest.OrderSite(site, order));
    }

    /**
     * Removes the death of a node, or a node that is off, from the snapshots of all members. Requires the role
     * operator. The future may fail with {@link OperatorException}.
     */
    default CompletableFuture<NodeLoss> dismissLoss(String node) {
        return sendToSite(new NodeRequest.DismissLoss(node));
    }

    /** Returns the name and the role that nodes give the user. The future may fail with {@link OperatorException}. */
    default CompletableFuture<Access> access() {
        return sendToSite(new NodeRequest.ShowAccess());
    }

    /** Returns whose guests the nodes accept. Leaves out nodes that give no answer. */
    default CompletableFuture<List<NodePartners>> partners() {
        return sendToSite(new Query.AllPartners());
    }

    /** Surveys the running jobs of one node, as {@code fulcrum survey} does. Requires the role operator. */
    default CompletableFuture<NodeReadiness> survey(String node) {
        return sendTo(node, new JobRequest.Readiness(List.of()));
    }

    /** Returns the queries and orders for whole jobs. */
    default Jobs jobs() {
        return this::send;
    }

    /** Returns the queries and orders for rolling reboots. */
    default Reboots reboots() {
        return this::send;
    }

    /** Returns the past of the local site. */
    default Archive archive() {
        return this::send;
    }

    /** An active subscription to snapshots. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
