package org.fulcrum.runtime.jobmanager;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.archive.JobSource;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.cluster.request.JobRequestHandler;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.job.move.JobHome;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.jobmanager.fence.FenceCommand;
import org.fulcrum.runtime.jobmanager.fence.Fencing;
import org.fulcrum.runtime.jobmanager.readiness.DaemonSurvey;
import org.fulcrum.runtime.jobmanager.survey.SiteJobs;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.remotestart.JobTickets;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.scheduling.JobSteering;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.slurm.node.NodeSlurm;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;
import org.fulcrum.runtime.slurm.requeue.SlurmNeeds;
import org.fulcrum.runtime.slurm.requeue.SlurmPorts;
import org.fulcrum.runtime.wire.RecordFiles;
import org.fulcrum.runtime.work.SystemWork;

/** Connects the parts that handle the jobs of a node. Thread-safe. */
public final class NodeJobs implements JobHome, AutoCloseable {
    /**
     * The other parts of the node.
     *
     * @param streamPort the stream port of this node
     */
    public record Parts(
            Membership membership,
            Engine engine,
            JobMoves moves,
            NodeDrain nodeDrain,
            NodeAccess access,
            Supplier<JobRules> rules,
            JobConnections connections,
            JobTickets tickets,
            NodeArchive archive,
            NodeSlurm slurm,
            InetSocketAddress streamPort,
            Optional<JobStore> store,
            NodeReboots reboots) {}

    private final String self;
    private final Parts parts;
    private final SiteJobs site;
    private final JobEvents events;
    private final JobRegistry registry;
    private final JobListing listing;
    private final DaemonSurvey survey;
    private final JobOrders orders;
    private final JobOverview overview;
    private final DrainRequests drain;
    private final SlurmJobs slurm;
    private final JobController controller = new JobController(SystemWork.INSTANCE, SystemWork.INSTANCE);
    private final Observations observations = new Observations(SystemWork.INSTANCE);
    private final WaitingCommands waitingCommands = new WaitingCommands();
    private final JobLifecycle lifecycle;

    /** Reads the stored jobs. */
    public NodeJobs(Parts parts, LiveConfig config) {
        this.parts = parts;
        self = parts.membership.name();
        site = new SiteJobs(parts.membership);
        events = new JobEvents(parts.archive::jobChanged, parts.archive.balancing()::add);
        registry = new JobRegistry(
                config.current().stateDirectory(),
                parts.moves,
                ProcFs.currentBoot(),
                this::userName,
                events::lost,
                controller);
        JobPorts ports = new JobPorts(
                self,
                SystemWork.INSTANCE,
                SystemWork.INSTANCE,
                controller,
                observations,
                parts.moves,
                registry,
                site,
                parts.store.map(store -> store::list),
                parts.nodeDrain::jobOrder);
        Fencing fencing = new Fencing(
                () -> config.current().fence(),
                () -> site.contacts(parts.archive.losses()),
                ports,
                new FenceCommand(parts.archive, parts.access));
        lifecycle = JobLifecycle.connect(
                ports,
                SlurmPorts.ofMachine(config, parts.slurm.watch(), parts.engine),
                new JobLifecycle.Parts(
                        events,
                        new UnguardedJobs(config.current().runDirectory()),
                        new RecordFiles<>(
                                config.current().stateDirectory().resolve("part-transfers"),
                                ".transfer",
                                PartTransfer.class,
                                PartTransfers.RECORD_VERSION),
                        fencing::tend,
                        new JobMoveTimes(
                                () -> site.nodes().stream().flatMap(row -> row.report().activities().stream())),
                        parts.reboots::awaitsReboot,
                        () -> parts.nodeDrain.availability().orderedBy(),
                        this::userName));
        slurm = lifecycle.slurm();
        listing = new JobListing(
                self,
                controller,
                registry,
                parts.moves,
                parts.engine::homeProcesses,
                parts.slurm::usageAway,
                job -> slurm.transportOf(job).waitOf(job).map(JobWait::text),
                lifecycle.protection()::stateOf);
        survey = new DaemonSurvey(config::current, parts.moves, registry::running);
        overview = new JobOverview(listing, slurm::transportOf);
        orders = new JobOrders(self, registry, parts.moves, lifecycle.mover(), events, site);
        drain = new DrainRequests(
                ports,
                parts.nodeDrain,
                new SwitchOffCheck(
                        registry,
                        parts.moves,
                        lifecycle.drain(),
                        parts.engine,
                        new CallerTies(parts.moves, parts.connections),
                        new SlurmNeeds(controller, parts.slurm.watch())),
                slurm);
    }

    /** Continues the work of the previous runtime. The moves come first, because a missing job may have left. */
    public void start() {
        parts.moves.start(this);
        registry.start();
        lifecycle.start();
        drain.start();
        parts.slurm.follow(reason -> drain.order(
                new JobDrainOrder(false, Optional.empty(), parts.store.isPresent()), reason, SlurmWatch.SLURM));
        parts.reboots.start();
    }

    public JobRequestHandler requests() {
        return new JobRequests(
                self,
                parts,
                registry,
                listing,
                overview,
                orders,
                lifecycle.partTransfers(),
                drain,
                lifecycle.stored(),
                storeWatch(),
                protection(),
                slurm,
                lifecycle.rooms(),
                survey,
                this::userName);
    }

    public JobStarts starts() {
        return new JobStarts(registry, this::userName, overview.ranks(), parts.moves);
    }

    public JobSteering.Jobs forBalance() {
        return new AutomaticJobs(self, registry, orders.mover(), site::exchangesJobsWith);
    }

    public JobSource forArchive() {
        return registry;
    }

    public JobMoves moves() {
        return parts.moves;
    }

    public SlurmJobs slurm() {
        return slurm;
    }

    public StoreWatch storeWatch() {
        return lifecycle.storeWatch();
    }

    /** Returns why this node cannot use the checkpoint directory. Waits at most 20 s. */
    public Optional<String> storeProblem() {
        Optional<String> failure = storeWatch().failure();
        return parts.store.flatMap(JobStore::writeProblem).or(() -> failure);
    }

    public ProtectedJobs protection() {
        return lifecycle.protection();
    }

    public ProtectionStarts protectionStarts() {
        return lifecycle.protectionStarts();
    }

    public JobEvents events() {
        return events;
    }

    /** Returns the number of living jobs whose home is this node. */
    public int count() {
        return registry.running().size();
    }

    /** Returns the number of frozen copies on this node whose move is in doubt. */
    public long countInDoubt() {
        return parts.moves.openMoves().stream()
                .filter(move -> move.doubt().isPresent())
                .count();
    }

    /** Returns whether all jobs must leave. Their processes must then not leave one by one. */
    public boolean areLeaving() {
        return parts.nodeDrain.jobOrder().isPresent();
    }

    private String userName(int uid) {
        return parts.access.people().localUser(uid).name();
    }

    @Override
    public Set<Integer> members(Job job) {
        return registry.members(job);
    }

    @Override
    public List<Job> runningJobs() {
        return registry.running();
    }

    @Override
    public Optional<InetSocketAddress> streamPort(String node) {
        if (node.equals(self)) {
            return Optional.of(parts.streamPort);
        }
        return site.contains(node) ? parts.membership.controlPlane().requests().streamPort(node) : Optional.empty();
    }

    @Override
    public Optional<NodeRelease> releaseOf(String node) {
        return parts.membership.controlPlane().releaseOf(node);
    }

    @Override
    public Optional<String> locate(String jobId) {
        return site.survey(jobId, Caller.runtimeOf(self)).latest().stream()
                .findFirst()
                .map(row -> row.stored() != null ? Job.STORAGE : row.home());
    }

    @Override
    public Optional<String> refusal(Job job) {
        NodeAvailability availability = parts.nodeDrain.availability();
        if (!availability.isOpen() && !slurm.isAwaited(job)) { // Slurm starts any other job on such a node, too
            return Optional.of(self + " is " + availability.describe());
        }
        String user = userName(job.uid());
        if (!user.equals(job.user())) {
            return Optional.of(
                    "user " + job.uid() + " is " + user + " on " + self + ", not " + job.user()
                            + "; give the user the same number and name on all nodes, or try again in 60 s if a lookup has failed");
        }
        if (job.isOfSlurm()) {
            return Optional.empty(); // Slurm decides
        }
        return parts.rules
                .get()
                .refusal(job.uid())
                .or(() -> parts.slurm.homeRefusal().map(cause -> "takes no job now. " + cause))
                .map(cause -> self + " " + cause);
    }

    /** The number owns the image on shared storage, so it means the same user on all nodes. */
    @Override
    public Job withUserName(Job stored) {
        return stored.user().equals(Account.unknown(stored.uid()).name())
                ? stored.withUser(userName(stored.uid()))
                : stored;
    }

    @Override
    public BatchSystem batchSystemOf(Job job) {
        return slurm.batchSystemOf(job);
    }

    @Override
    public Optional<JobStore> store() {
        return parts.store;
    }

    @Override
    public boolean isStored(String jobId) {
        return storeWatch().isStored(jobId);
    }

    @Override
    public boolean isRank(int pid) {
        return overview.ranks().of(pid) >= 0;
    }

    @Override
    public List<String> otherNodes() {
        return site.storingNodes().stream().filter(node -> !node.equals(self)).toList();
    }

    @Override
    public List<String> scratchDirectories() {
        return parts.rules.get().scratchDirectories();
    }

    @Override
    public PeerList resetPeers() {
        return parts.rules.get().resetPeers();
    }

    @Override
    public WaitingCommands waitingCommands() {
        return waitingCommands;
    }

    @Override
    public boolean isDrained() {
        return parts.nodeDrain.isDrainStored();
    }

    @Override
    public Optional<Boolean> endOf(String jobId) {
        return registry.entry(jobId)
                .map(JobEntry::stage)
                .filter(Set.of(JobEntry.Stage.ENDED, JobEntry.Stage.LOST)::contains)
                .map(JobEntry.Stage.LOST::equals);
    }

    @Override
    public MoveResult joinCheckpoint(Job part, CheckpointPeers peers) {
        return protection().join(part, peers);
    }

    @Override
    public MoveResult guardPart(Job part, Protection wanted, boolean isLate) {
        return protectionStarts().guardPart(part, wanted, isLate);
    }

    @Override
    public void started(Job part) {
        slurm.started(registry.add(part, List.of()));
    }

    @Override
    public void lose(Job part) {
        registry.lose(part);
    }

    @Override
    public JobTicket expectPart(JobOwner owner, String callerNode, int caretakerPid) {
        return parts.tickets.expect(
                owner, Identity.node(parts.membership.partnerSites().site(), callerNode), OptionalInt.of(caretakerPid));
    }

    @Override
    public void arrived(Job job) {
        registry.arrived(job);
        lifecycle.arrived(job);
    }

    @Override
    public void setCopy(String jobId, Optional<Job> copy) {
        controller.setCopy(jobId, copy);
    }

    @Override
    public void left(Job job, String newHome) {
        registry.left(job, newHome);
    }

    /** Starts no more moves, because the runtime stops. The next runtime continues the drain. */
    public void pauseDrain() {
        lifecycle.pause();
    }

    @Override
    public void close() {
        observations.close();
        controller.close();
        parts.reboots.close();
        registry.close();
    }
}
