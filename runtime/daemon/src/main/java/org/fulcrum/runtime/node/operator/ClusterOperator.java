package org.fulcrum.runtime.node.operator;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.Jobs;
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
import org.fulcrum.runtime.api.readiness.SurveyOperator;
import org.fulcrum.runtime.api.reboot.Reboots;
import org.fulcrum.runtime.archive.LossSource;
import org.fulcrum.runtime.archive.SiteArchive;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.jobmanager.NodeJobs;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.readiness.DaemonSurvey;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.scheduling.JobHosts;
import org.fulcrum.runtime.scheduling.Placement;
import org.fulcrum.runtime.scheduling.PolicyKeeper;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.NodeSlurm;

/** Queries and commands of one user at this member. Each command goes to the node that carries it out. Thread-safe. */
public class ClusterOperator implements SurveyOperator {
    private static final long RECENT_MILLIS = 3_000;

    private final Caller caller;
    private final Visibility view;
    private final MemberParts member;

    /**
     * The parts of a member that all its users share.
     *
     * @param self name of the member
     * @param membership what the member knows about the cluster, and its connections
     * @param nodeParts parts that only a node has; empty for an observer
     * @param losses the deaths of nodes that nobody has dismissed
     */
    public record MemberParts(String self, Membership membership, Optional<NodeParts> nodeParts, LossSource losses) {
        /** Returns what the member knows about the cluster. */
        public ClusterState clusterState() {
            return membership.clusterState();
        }

        /** Returns the sender of requests to nodes. */
        public NodeRequests requests() {
            return membership.controlPlane().requests();
        }
    }

    /**
     * The parts that a node has and an observer does not have.
     *
     * @param homeRequests handles requests about processes whose home is the node
     * @param engine manages the processes of the node, and knows their mailboxes
     * @param placement finds the best node for programs that start
     * @param jobHosts finds the best nodes for the processes of a job
     * @param jobRules settings for remote starts
     * @param jobConnections the connections of jobs with other nodes
     * @param jobs the jobs whose home is the node
     */
    public record NodeParts(
            HomeNodeRequests homeRequests,
            Engine engine,
            Placement placement,
            JobHosts jobHosts,
            Supplier<JobRules> jobRules,
            JobConnections jobConnections,
            NodeJobs jobs,
            NodeSlurm slurm) {}

    /** Creates the operator of a caller. {@code view} names the caller, and what the caller may see. */
    public ClusterOperator(Visibility view, MemberParts member) {
        this.caller = view.reader();
        this.view = view;
        this.member = member;
    }

    /** Returns the user for whom this operator acts. */
    public Caller caller() {
        return caller;
    }

    @Override
    public ClusterSnapshot snapshot() {
        CompletableFuture<?> lossesKnown = member.losses().refresh();
        ClusterSnapshot snapshot = member.membership().snapshot(view);
        lossesKnown.join();
        return member.losses().addTo(snapshot, view);
    }

    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        return member.membership().subscribe(view, snapshot -> {
            CompletableFuture<?> unusedEnd = member.losses().refresh();
            listener.accept(member.losses().addTo(snapshot, view));
        });
    }

    @Override
    public CompletableFuture<NodeLoss> dismissLoss(String node) {
        return archive().dismiss(node, member.losses());
    }

    @Override
    public SiteArchive archive() {
        return new SiteArchive(member.membership(), view);
    }

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        return explain(process, Optional.of(to));
    }

    /** Runs preflight. Without a target, runs only the checks that do not depend on the target. */
    public CompletableFuture<Verdict> explain(ProcessKey process, Optional<Destination> to) {
        return member.requests().explain(process.home(), process.pid(), to.map(Destination::word), caller);
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return member.requests().move(process.home(), process.pid(), to.word(), order, caller);
    }

    @Override
    public CompletableFuture<String> cancel(ProcessKey process) {
        return member.requests().cancelMove(process.home(), process.pid(), caller);
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        return member.requests().changeTerms(process.home(), process.pid(), change, caller);
    }

    @Override
    public CompletableFuture<ProcessKey> adopt(int pid) {
        return adopt(pid, ProcessTerms.Change.NONE);
    }

    /** Makes a running process a managed process, with these changes to its terms. */
    public CompletableFuture<ProcessKey> adopt(int pid, ProcessTerms.Change terms) {
        return member.nodeParts()
                .map(local -> runAsync(() -> register(local.engine(), pid, terms)))
                .orElseGet(() -> CompletableFuture.failedFuture(new OperatorException(
                        "observer",
                        member.self() + " is an observer; run `fulcrum adopt` on the node of the process")));
    }

    private ProcessKey register(Engine engine, int pid, ProcessTerms.Change terms) throws OperatorException {
        // The engine refuses every process that does not belong to the given user.
        int owner = caller.role() == Role.OPERATOR
                ? ProcFs.realId(pid, "Uid").filter(uid -> uid != 0).orElse(caller.uid())
                : caller.uid();
        return engine.register(pid, caller.actingUid(owner), terms);
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        return member.requests().changeAvailability(node, order, reason, caller);
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        // A host does not know the arguments of its guests.
        return member.requests()
                .planDrain(node, caller)
                .thenApplyAsync(plan -> plan.withCommandsOf(snapshot()), Thread::startVirtualThread);
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        return orderPolicy(node -> member.requests().changePolicy(node, changes, caller));
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        return orderPolicy(node -> member.requests().orderSite(node, site, order, caller));
    }

    /** Lets all nodes of the site refuse the certificates of a node or person, or accept them again. */
    public CompletableFuture<PolicySnapshot> forbid(String name, boolean forbidden) {
        return orderPolicy(node -> member.requests().forbid(node, name, forbidden, caller));
    }

    @Override
    public CompletableFuture<Access> access() {
        return atOneNode(node -> member.requests().access(node, caller));
    }

    @Override
    public CompletableFuture<List<NodePartners>> partners() {
        return atOneNode(node -> runAsync(() -> PartnerSurvey.ofAllSites(member.membership(), node, caller)));
    }

    @Override
    public CompletableFuture<NodeReadiness> survey(String node) {
        return DaemonSurvey.askNode(new SiteJobAccess(member.membership(), view, ""), node, List.of());
    }

    @Override
    public Jobs jobs() {
        return new JobOperator(new SiteJobAccess(member.membership(), view, ""));
    }

    @Override
    public Reboots reboots() {
        return new RebootOperator(request -> atOneNode(node -> member.requests().askAboutJobs(node, request, caller)));
    }

    /**
     * Sends a request to this node. An observer uses the first node that has recent news, so its orders build on each
     * other.
     */
    private <T> CompletableFuture<T> atOneNode(Function<String, CompletableFuture<T>> request) {
        Optional<String> node = member.nodeParts().isPresent()
                ? Optional.of(member.self())
                : member.membership().otherNodesOfSite().stream()
                        .min(Comparator.comparingLong(
                                        (MemberTable.Row<NodeReport> row) -> Math.max(row.ageMillis(), RECENT_MILLIS))
                                .thenComparing(MemberTable.Row::name))
                        .map(MemberTable.Row::name);
        return node.map(request)
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new OperatorException("no-node", "no node of the local site is known")));
    }

    private CompletableFuture<PolicySnapshot> orderPolicy(Function<String, CompletableFuture<VersionedPolicy>> order) {
        return atOneNode(order).thenApply(changed -> {
            PolicyKeeper policy = member.membership().policy();
            policy.receive(changed);
            member.clusterState().markChanged();
            return policy.snapshot();
        });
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
