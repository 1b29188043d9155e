package org.fulcrum.runtime.node.operator;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.runtime.job.JobRules;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.node.membership.ClusterState;
import org.fulcrum.runtime.scheduling.JobHosts;
import org.fulcrum.runtime.scheduling.Placement;

/**
 * Queries and commands of one user at this member. Requests about processes whose home is this node are handled here.
 * Other requests are sent to the home node of the process. Thread-safe.
 */
public final class ClusterOperator implements Operator {
    private final int uid;
    private final MemberParts member;

    /**
     * The parts of a member that all its users share.
     *
     * @param self name of the member
     * @param clusterState what the member knows about the cluster
     * @param controlPlane sends requests to other members
     * @param refresh updates the data that a snapshot contains
     * @param policyCommands changes the cluster's policy
     * @param nodeParts parts that only a node has; empty for an observer
     */
    public record MemberParts(
            String self,
            ClusterState clusterState,
            ControlPlane controlPlane,
            Runnable refresh,
            PolicyCommands policyCommands,
            Optional<NodeParts> nodeParts) {}

    /**
     * The parts that a node has and an observer does not have.
     *
     * @param homeRequests handles requests about processes whose home is the node
     * @param engine manages the processes of the node, and knows their mailboxes
     * @param placement finds the best node for programs that start
     * @param jobHosts finds the best nodes for the processes of a job
     * @param jobRules settings for jobs with another home node
     */
    public record NodeParts(
            HomeNodeRequests homeRequests, Engine engine, Placement placement, JobHosts jobHosts, JobRules jobRules) {}

    public ClusterOperator(int uid, MemberParts member) {
        this.uid = uid;
        this.member = member;
    }

    @Override
    public ClusterSnapshot snapshot() {
        member.refresh().run();
        return member.clusterState().snapshot();
    }

    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        return member.clusterState().subscribe(listener);
    }

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        return explain(process, Optional.of(to));
    }

    /** Runs preflight. Without a target, runs only the checks that do not depend on the target. */
    public CompletableFuture<Verdict> explain(ProcessKey process, Optional<Destination> to) {
        return isLocal(process) && member.nodeParts().isPresent()
                ? runAsync(() -> member.nodeParts().get().homeRequests().explain(process.pid(), to, uid))
                : member.controlPlane().explain(process.home(), process.pid(), to.map(Destination::word), uid);
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return isLocal(process) && member.nodeParts().isPresent()
                ? moveLocalProcess(member.nodeParts().get().homeRequests(), process.pid(), to, order)
                : member.controlPlane().move(process.home(), process.pid(), to.word(), order, uid);
    }

    private CompletableFuture<MoveResult> moveLocalProcess(
            HomeNodeRequests homeRequests, int pid, Destination to, MoveOrder order) {
        CompletableFuture<MoveResult> result = new CompletableFuture<>();
        Thread.ofVirtual().name("ordering").start(() -> {
            try {
                CompletableFuture<Boolean> unusedEnd = homeRequests
                        .move(pid, to, order, uid)
                        .handle((ended, failed) -> failed == null
                                ? result.complete(ended)
                                : result.completeExceptionally(new OperatorException("internal", failed.toString())));
            } catch (OperatorException refused) {
                result.completeExceptionally(refused);
            } catch (RuntimeException failed) {
                result.completeExceptionally(new OperatorException("internal", failed.toString()));
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        return isLocal(process) && member.nodeParts().isPresent()
                ? runAsync(() -> member.nodeParts().get().homeRequests().changeTerms(process.pid(), change, uid))
                : member.controlPlane().changeTerms(process.home(), process.pid(), change, uid);
    }

    @Override
    public CompletableFuture<ProcessKey> adopt(int pid) {
        return adopt(pid, ProcessTerms.Change.NONE);
    }

    /** Makes a running process a managed process, with these changes to its terms. */
    public CompletableFuture<ProcessKey> adopt(int pid, ProcessTerms.Change terms) {
        return member.nodeParts()
                .map(local -> runAsync(() -> local.engine().register(pid, uid, terms)))
                .orElseGet(() -> CompletableFuture.failedFuture(new OperatorException(
                        "observer",
                        member.self() + " is an observer; run `fulcrum adopt` on the node of the process")));
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(
            String node, NodeAvailability.Order order, String reason, String by) {
        return node.equals(member.self()) && member.nodeParts().isPresent()
                ? runAsync(() -> member.nodeParts().get().homeRequests().changeAvailability(order, reason, by, uid))
                : member.controlPlane().changeAvailability(node, order, reason, by, uid);
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        return node.equals(member.self()) && member.nodeParts().isPresent()
                ? runAsync(() -> member.nodeParts().get().homeRequests().planDrain(uid))
                : member.controlPlane().planDrain(node, uid);
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes, String by) {
        return runAsync(() -> member.policyCommands().change(changes, by, uid));
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order, String by) {
        return runAsync(() -> member.policyCommands().orderSite(site, order, by, uid));
    }

    private boolean isLocal(ProcessKey process) {
        return process.home().equals(member.self());
    }

    /** Runs a request on a new thread, because the request may block. */
    private static <T> CompletableFuture<T> runAsync(Callable<T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Thread.ofVirtual().name("asking").start(() -> {
            try {
                answer.complete(request.call());
            } catch (OperatorException refused) {
                answer.completeExceptionally(refused);
            } catch (Exception failed) {
                answer.completeExceptionally(new OperatorException("internal", failed.toString()));
            }
        });
        return answer;
    }
}
