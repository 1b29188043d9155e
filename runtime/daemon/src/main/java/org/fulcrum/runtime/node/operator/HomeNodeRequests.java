package org.fulcrum.runtime.node.operator;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.request.PeerRequestHandler;
import org.fulcrum.runtime.core.balance.BestNode;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.scheduling.BalanceInputs;
import org.fulcrum.runtime.scheduling.DrainPreview;
import org.fulcrum.runtime.scheduling.MpiBalancing;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.scheduling.NodeViews;
import org.fulcrum.runtime.scheduling.Steering;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.SlurmAdmission;

/**
 * Handles requests about the processes whose home is this node. The requests come from local users and from other
 * members. This class checks the rights of the user, replaces the targets {@code home} and {@code best} by the name of
 * a node, and calls the engine. Thread-safe. The methods may block.
 */
public final class HomeNodeRequests implements PeerRequestHandler {

    private final BalanceInputs inputs;
    private final Engine engine;
    private final ClusterState clusterState;
    private final NodeDrain nodeDrain;
    private final DrainPreview drainPreview;
    private final JobAdmission jobAdmission;
    private final ForbiddenNodes forbiddenNodes;
    private final SlurmAdmission slurm;
    private final MpiBalancing mpi;
    private final Steering steering;
    private final Runnable reportNow;
    private final ManualMoveHold manualMoves = new ManualMoveHold();

    public HomeNodeRequests(
            BalanceInputs inputs,
            Engine engine,
            ClusterState clusterState,
            NodeDrain nodeDrain,
            DrainPreview drainPreview,
            JobAdmission jobAdmission,
            ForbiddenNodes forbiddenNodes,
            SlurmAdmission slurm,
            MpiBalancing mpi,
            Steering steering,
            Runnable reportNow) {
        this.steering = steering;
        this.mpi = mpi;
        this.slurm = slurm;
        this.forbiddenNodes = forbiddenNodes;
        this.reportNow = reportNow;
        this.jobAdmission = jobAdmission;
        this.inputs = inputs;
        this.nodeDrain = nodeDrain;
        this.drainPreview = drainPreview;
        this.engine = engine;
        this.clusterState = clusterState;
    }

    @Override
    public Verdict explain(int pid, Optional<Destination> to, Caller caller) throws OperatorException {
        ProcessStatus process = requireOwnedProcess(pid, caller);
        boolean measures = !caller.name().equals(Caller.RUNTIME); // the plan of a drain asks about many processes
        if (to.isEmpty()) {
            return engine.explain(pid, Optional.empty(), measures);
        }
        BestNode.Choice choice = resolveTarget(process, to.get(), MoveOrder.PLAIN);
        if (choice.node().isEmpty()) {
            return Verdict.of(List.of(Reason.blocker("no-node", choice.reason())), 0, 0);
        }
        String target = choice.node().get();
        Verdict checked = engine.explain(pid, Optional.of(target), measures);
        Verdict verdict = measures && checked.possible()
                ? mpi.predict(process.key(), target, caller)
                        .map(text -> checked.withNote("mpi-speed", text))
                        .orElse(checked)
                : checked;
        return choice.reason().isEmpty() ? verdict : verdict.withNote("best", target + " is best. " + choice.reason());
    }

    @Override
    public CompletableFuture<MoveResult> move(int pid, Destination to, MoveOrder order, Caller caller)
            throws OperatorException {
        ProcessStatus process = requireOwnedProcess(pid, caller);
        if (caller.role() != Role.ADMIN && engine.isPrivileged(pid)) {
            throw new OperatorException(
                    "privileged",
                    "process " + process.key() + " has more rights than its user; only administrators may move it");
        }
        BestNode.Choice choice = resolveTarget(process, to, order);
        Optional<String> target = choice.node();
        if (target.isEmpty() || (to instanceof Destination.Best && target.get().equals(process.node()))) {
            Reason noTarget = Reason.blocker("no-better-node", choice.reason());
            return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(noTarget)));
        }
        Optional<Reason> refusal = manualMoves.refusal(process.key(), order);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(refusal.get())));
        }

        manualMoves.storeOrder(process.key(), order);
        MoveOrder signed = order.withAskedBy(caller.name().equals(Caller.RUNTIME) ? caller.node() : caller.toString());
        return caller.role() == Role.ADMIN
                ? engine.move(pid, target.get(), signed)
                : engine.moveUnprivileged(pid, target.get(), signed);
    }

    @Override
    public String cancelMove(int pid, Caller caller) throws OperatorException {
        ProcessKey key = requireOwnedProcess(pid, caller).key();
        String target = engine.cancel(pid, caller.toString(), caller.role().includes(Role.OPERATOR));
        manualMoves.storeOrder(key, MoveOrder.PLAIN); // otherwise, the balance would order the same move again
        return target;
    }

    @Override
    public ProcessTerms changeTerms(int pid, ProcessTerms.Change change, Caller caller) throws OperatorException {
        ProcessStatus process = requireOwnedProcess(pid, caller);
        return engine.changeTerms(pid, caller.actingUid(process.uid()), change);
    }

    @Override
    public NodeAvailability changeAvailability(NodeAvailability.Order order, String reason, Caller caller)
            throws OperatorException {
        caller.require(Action.of(order));
        NodeAvailability changed = slurm.afterOrder(nodeDrain.changeAvailability(order, reason, caller.toString()));
        // The next heartbeat may come after the caller's next command, and after a failure of this machine.
        reportNow.run();
        return changed;
    }

    @Override
    public DrainPlan planDrain(Caller caller) throws OperatorException {
        caller.require(Action.DRAIN_PLAN);
        return drainPreview.plan();
    }

    @Override
    public List<ProcessCommand> commands(Caller caller) {
        return clusterState.homeReports(inputs.self()).stream()
                .map(home -> ProcessCommand.of(home).visibleTo(caller))
                .toList();
    }

    @Override
    public Reservation.Reply reserve(Reservation.Request request) {
        return slurm.guestRefusal(request)
                .map(cause -> Reservation.Reply.refusal(
                        Finding.SLURM.blocker(inputs.self() + " takes no guest now. " + cause)))
                .orElseGet(() -> engine.reserve(request));
    }

    @Override
    public List<FileIdentity.Match> compareFiles(SiteUser user, List<FileIdentity> files) {
        return files.stream().map(file -> engine.compareFile(user, file)).toList();
    }

    @Override
    public JobTicket admitJob(JobOwner owner, Identity callerNode) throws OperatorException {
        Optional<String> refusal = slurm.homeRefusal();
        if (refusal.isPresent()) {
            throw new OperatorException("job-refused", inputs.self() + " takes no job now. " + refusal.get());
        }
        return jobAdmission.admit(owner, callerNode, nodeDrain.availability());
    }

    @Override
    public List<ProcessKey> programsEndedWith(String node) {
        return forbiddenNodes.programsEndedWith(node);
    }

    @Override
    public RankOwnership receiveRanks(NodeRequest.ReportRanks report) {
        return mpi.receive(report);
    }

    @Override
    public List<MpiJobStatus> explainMpiJobs(NodeRequest.ExplainMpiJobs request, Caller caller)
            throws OperatorException {
        return mpi.explain(request, caller);
    }

    @Override
    public LoadOutlook explainLoad(Caller caller) {
        return steering.outlook(caller::seesArgumentsOf);
    }

    @Override
    public NodeReport ownReport() throws OperatorException {
        return clusterState.rows().stream()
                .filter(row -> row.name().equals(inputs.self()))
                .map(MemberTable.Row::report)
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "no-answer", "node " + inputs.self() + " is still starting; try again in a second"));
    }

    @Override
    public boolean isAttached(String site) {
        return inputs.partnerSites().attached(site);
    }

    @Override
    public boolean acceptsGuestsOf(String site) {
        return inputs.partnerSites().refusal(site).isEmpty();
    }

    @Override
    public MailboxLocation findMailbox(MailboxQuery query) {
        return engine.locateMailbox(query);
    }

    @Override
    public boolean mayAskForMailbox(String site, MailboxQuery query) {
        return query.site().equals(site) && belongsTo(site, query.receiver().home())
                || belongsTo(query.site(), query.sender().home())
                        && clusterState
                                .homeReport(
                                        query.sender().home(), query.sender().pid())
                                .filter(sender -> sender.uid() == query.uid() && belongsTo(site, sender.node()))
                                .isPresent();
    }

    private boolean belongsTo(String site, String node) {
        return clusterState.rows().stream()
                .anyMatch(row -> row.name().equals(node) && row.report().site().equals(site));
    }

    @Override
    public Optional<ProcessStatus> findProcess(int pid) {
        return engine.homeProcess(pid);
    }

    /** Returns the current state of a managed process. Throws an error if the caller does not control it. */
    public ProcessStatus requireOwnedProcess(int pid, Caller caller) throws OperatorException {
        ProcessStatus process = findProcess(pid)
                .orElseThrow(() -> new OperatorException(
                        "unknown-process",
                        "node " + inputs.self() + " has no managed process " + pid
                                + "; `fulcrum ps --all` lists managed"
                                + " processes, `fulcrum adopt PID` makes a running process managed"));
        caller.requireControlOf(process.key(), process.uid());
        return process;
    }

    private BestNode.Choice resolveTarget(ProcessStatus process, Destination to, MoveOrder order)
            throws OperatorException {
        return switch (to) {
            case Destination.Home home -> new BestNode.Choice(Optional.of(inputs.self()), "");
            case Destination.Node node -> new BestNode.Choice(Optional.of(node.name()), "");
            case Destination.Storage _ ->
                throw new OperatorException("unknown-node", "only a whole job can be stored; see `fulcrum hibernate`");
            case Destination.Best best ->
                BestNode.choose(
                        currentNode(process),
                        processView(process),
                        candidates(process, order),
                        inputs.partnerSites().rules(attachedNodes()),
                        inputs.parameters().get());
        };
    }

    private List<MemberTable.Row<NodeReport>> attachedNodes() {
        return inputs.partnerSites().attached(clusterState.rows());
    }

    private long residentBytes(ProcessKey key) {
        return clusterState
                .snapshot()
                .process(key)
                .map(ProcessSnapshot::residentBytes)
                .orElse(0L);
    }

    private ProcessView processView(ProcessStatus process) {
        return NodeViews.processView(
                process.key(),
                inputs.site(),
                process.uid(),
                residentBytes(process.key()),
                1,
                process.terms().otherSites());
    }

    private Optional<NodeView> currentNode(ProcessStatus process) {
        return clusterState.rows().stream()
                .filter(row ->
                        row.name().equals(process.node()) && !row.report().observer())
                .findFirst()
                .map(row -> NodeViews.nodeView(row.report()));
    }

    private List<KnownNode> candidates(ProcessStatus process, MoveOrder order) throws OperatorException {
        CpuFeatures needs = order.allowsCpuMismatch()
                ? CpuFeatures.NONE
                : engine.cpuNeeds(process.key().pid());
        return attachedNodes().stream()
                .filter(row -> row.name().equals(process.node()) || NodeViews.accepts(row.report(), needs))
                .map(NodeViews::knownNode)
                .toList();
    }
}
