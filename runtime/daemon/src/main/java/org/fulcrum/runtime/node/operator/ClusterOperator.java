package org.fulcrum.runtime.node.operator;

import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.archive.LossSource;
import org.fulcrum.runtime.archive.SiteArchive;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.jobmanager.NodeJobs;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.scheduling.JobHosts;
import org.fulcrum.runtime.scheduling.Placement;
import org.fulcrum.runtime.scheduling.PolicyKeeper;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.NodeSlurm;

/** Queries and commands of one user at this member. Each command goes to the node that carries it out. Thread-safe. */
public class ClusterOperator implements Operator {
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
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        return request.castPending(
                switch (request) {
                    case Query<R> query -> answer(node, query);
                    case NodeRequest.DismissLoss r -> siteArchive().dismiss(r, member.losses());
                    case PolicyRequest r ->
                        at(node, name -> member.requests().changePolicy(name, r, caller))
                                .thenApply(this::apply);
                    // A host does not know the arguments of its guests.
                    case NodeRequest.PlanDrain r ->
                        ask(node, r)
                                .thenApplyAsync(plan -> plan.withCommandsOf(snapshot()), Thread::startVirtualThread);
                    case NodeRequest.ReadBalancing r -> ask(node, r).thenApply(siteArchive()::visiblePart);
                    case NodeRequest.ExplainLoad r ->
                        ask(node, r).thenApply(outlook -> view.isViewer() ? outlook : new LoadOutlook("", "", ""));
                    case NodeRequest<R> r -> ask(node, r);
                });
    }

    private CompletableFuture<?> answer(Optional<String> node, Query<?> query) {
        return switch (query) {
            case Query.Events q -> siteArchive().events(q.since());
            case Query.NodeSamples q -> siteArchive().nodeSamples(q.node());
            case Query.ClusterSamples _ -> siteArchive().clusterSamples();
            case Query.Balancing _ -> siteArchive().balancing();
            case Query.PastAt q -> siteArchive().pastAt(q.time());
            case Query.AllPartners _ ->
                at(
                        node,
                        name -> Answers.onNewThread(() -> PartnerSurvey.ofAllSites(member.membership(), name, caller)));
            case Query.PlanSwitchOff q -> at(node, name -> new SwitchOffQueries(this, name).plan(q.drain()));
            case Query.ShowSwitchOff _ -> at(node, name -> new SwitchOffQueries(this, name).state());
            case Query.ProgressAfter q ->
                ask(node, q.request())
                        .thenApply(status ->
                                JobJson.read(status, NodeReboots.Status.class).toProgress());
        };
    }

    private <R> CompletableFuture<R> ask(Optional<String> node, NodeRequest<R> request) {
        return at(node, name -> member.requests().send(name, request, caller));
    }

    private SiteArchive siteArchive() {
        return new SiteArchive(member.membership(), view);
    }

    private PolicySnapshot apply(VersionedPolicy changed) {
        PolicyKeeper policy = member.membership().policy();
        policy.receive(changed);
        member.clusterState().markChanged();
        return policy.snapshot();
    }

    /** Makes a running process a managed process, with these changes to its terms. */
    public CompletableFuture<ProcessKey> adopt(int pid, ProcessTerms.Change terms) {
        return member.nodeParts()
                .map(local -> Answers.onNewThread(() -> register(local.engine(), pid, terms)))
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

    private <T> CompletableFuture<T> at(Optional<String> node, Function<String, CompletableFuture<T>> request) {
        return node.or(this::defaultNode)
                .map(request)
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new OperatorException("no-node", "no node of the local site is known")));
    }

    /** Returns this node. An observer uses the first node that has recent news, so its orders build on each other. */
    private Optional<String> defaultNode() {
        return member.nodeParts().isPresent()
                ? Optional.of(member.self())
                : member.membership().otherNodesOfSite().stream()
                        .min(Comparator.comparingLong(
                                        (MemberTable.Row<NodeReport> row) -> Math.max(row.ageMillis(), RECENT_MILLIS))
                                .thenComparing(MemberTable.Row::name))
                        .map(MemberTable.Row::name);
    }
}
