package org.fulcrum.runtime.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.archive.LossSource;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.archive.PolledLosses;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.cluster.request.RequestServer;
import org.fulcrum.runtime.jobmanager.ConfiguredStore;
import org.fulcrum.runtime.jobmanager.NodeJobs;
import org.fulcrum.runtime.linux.measure.CgroupNodeProbe;
import org.fulcrum.runtime.linux.measure.ProcProcessProbe;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.access.AuditLog;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.access.SystemAccounts;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SeedCheck;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.member.membership.FramedRequests;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.ObserverReport;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.member.report.CpuSpeedMonitor;
import org.fulcrum.runtime.member.report.DecisionLog;
import org.fulcrum.runtime.member.report.ReportAssembly;
import org.fulcrum.runtime.member.service.ServiceState;
import org.fulcrum.runtime.member.socket.LocalServer;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.node.metrics.MetricsServer;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.node.operator.ForbiddenNodes;
import org.fulcrum.runtime.node.operator.HomeNodeRequests;
import org.fulcrum.runtime.node.operator.JobAdmission;
import org.fulcrum.runtime.node.operator.PolicyCommands;
import org.fulcrum.runtime.node.requests.LocalVerbs;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.scheduling.AvailabilityFile;
import org.fulcrum.runtime.scheduling.BalanceInputs;
import org.fulcrum.runtime.scheduling.BalanceReview;
import org.fulcrum.runtime.scheduling.DrainPreview;
import org.fulcrum.runtime.scheduling.FileSurvey;
import org.fulcrum.runtime.scheduling.HomeReturns;
import org.fulcrum.runtime.scheduling.JobHosts;
import org.fulcrum.runtime.scheduling.JobSteering;
import org.fulcrum.runtime.scheduling.MoveOrders;
import org.fulcrum.runtime.scheduling.MpiBalancing;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PeerEstimates;
import org.fulcrum.runtime.scheduling.Placement;
import org.fulcrum.runtime.scheduling.PolicyKeeper;
import org.fulcrum.runtime.scheduling.ProcessSender;
import org.fulcrum.runtime.scheduling.RootMoveOrders;
import org.fulcrum.runtime.scheduling.ScriptWatch;
import org.fulcrum.runtime.scheduling.SiteDetachment;
import org.fulcrum.runtime.scheduling.Steering;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.RoleResolver;
import org.fulcrum.runtime.slurm.node.AwayProcesses;
import org.fulcrum.runtime.slurm.node.NodeSlurm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It consists of the membership in the cluster, the heartbeat, the local socket and the engine. An
 * observer has no engine.
 */
public final class Node implements AutoCloseable {
    /** Max time for moving guests to other nodes when the node stops, milliseconds. */
    private static final long GUEST_MOVE_MILLIS = 600_000;

    /**
     * Max duration of a stop, milliseconds. During this time, guests move to other nodes, own processes come home, and
     * the node leaves the cluster.
     */
    private static final long STOP_MILLIS = 3_600_000;

    /** Time after its start at which a node reports that it has reached no seed. */
    private static final int SEED_TIMEOUT_SECONDS = 8;

    private static final Duration STOP_LOG_INTERVAL = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeConfig config;
    private final LiveConfig liveConfig;
    private final Membership membership;
    private final Optional<EngineParts> working;
    private final LossSource losses;
    private final LocalServer server;

    /** Replaces {@code stop.own} in a restart. */
    private volatile Optional<Boolean> ownStayForRestart = Optional.empty();

    private volatile Runnable closeMetrics = () -> {};

    /**
     * The additional parts of a node that runs processes.
     *
     * @param shared the parts that local users need
     */
    private record EngineParts(
            ClusterOperator.NodeParts shared,
            RequestServer requestServer,
            NodeDrain nodeDrain,
            CpuSpeedMonitor speedMonitor,
            Optional<DecisionLog> decisionLog,
            NodeArchive archive) {}

    private Node(LiveConfig liveConfig, Membership membership, NodeAccess access, Optional<EngineParts> working)
            throws IOException {
        this.config = liveConfig.current();
        this.liveConfig = liveConfig;
        this.membership = membership;
        this.working = working;
        this.losses = working.map(w -> w.archive().losses()).orElseGet(() -> new PolledLosses(membership));
        this.server = LocalServer.open(
                config.socketPath(),
                new LocalVerbs(
                        new ClusterOperator.MemberParts(
                                config.name(), membership, working.map(EngineParts::shared), losses),
                        access,
                        liveConfig));
    }

    /**
     * Joins the cluster, starts the engine and opens the local socket, in this order. If a step fails, the parts that
     * are already running are closed.
     */
    public static Node start(LiveConfig liveConfig, Credentials credentials, EngineOpener opener) throws IOException {
        NodeConfig config = liveConfig.current();
        long incarnation = System.currentTimeMillis();
        PolicyKeeper policy = policyKeeper(config);
        RoleResolver people = new RoleResolver(
                credentials.self(), () -> liveConfig.current().security().roles(), new SystemAccounts()::find);
        credentials.forbid(
                holder -> !holder.equals(people.self()) && policy.forbidden().contains(holder.name())
                        || !people.isViewer(holder));
        AuditLog auditLog = AuditLog.in(config.auditFile());
        Function<ClusterState, NodeAccess> accessOf = state -> new NodeAccess(people, auditLog, state);
        PartnerSites partnerSites =
                new PartnerSites(config.cluster(), config.partners(), config.acceptsAllSites(), policy::siteOrders);
        liveConfig.onReload(next -> {
            policy.setInitial(next.policy());
            partnerSites.setPartners(next.partners(), next.acceptsAllSites());
        });
        Membership membership =
                Membership.join(config.groupSettings(credentials), incarnation, accessOf::apply, policy, partnerSites);
        NodeAccess access = accessOf.apply(membership.clusterState());
        try {
            Node node = config.observer()
                    ? startObserver(liveConfig, credentials, membership, incarnation, access)
                    : working(liveConfig, credentials, membership, incarnation, access, opener);
            config.metrics().ifPresent(address -> node.openMetrics(address, credentials));
            LOG.info(
                    LogEvent.NODE_STARTED,
                    "node {} is up: cluster {} on {}",
                    config.name(),
                    config.cluster(),
                    node.groupAddress());
            CompletableFuture.delayedExecutor(SEED_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .execute(node::warnIfAlone);
            return node;
        } catch (IOException | RuntimeException | Error failed) {
            membership.close();
            throw failed;
        }
    }

    private void warnIfAlone() {
        SeedCheck.warning(config, membership.clusterState().rows())
                .ifPresent(text -> LOG.warn(LogEvent.NODE_ALONE, "{}", text));
    }

    /** A port that is in use must not stop a node, because programs on other nodes may wait for it. */
    private void openMetrics(InetSocketAddress address, Credentials credentials) {
        try {
            closeMetrics = MetricsServer.open(
                    address,
                    membership.clusterState(),
                    this::snapshotForMetrics,
                    credentials,
                    working.map(w -> w.shared().engine()),
                    working.map(w -> w.shared().jobs()),
                    working.map(w -> w.archive().balancing()))::close;
        } catch (IOException failed) {
            LOG.error(
                    LogEvent.METRICS_FAILED,
                    "cannot serve metrics on {}, continuing without them: {}; check metrics.port",
                    address,
                    failed.getMessage());
        }
    }

    private ClusterSnapshot snapshotForMetrics() {
        CompletableFuture<?> unusedEnd = losses.refresh();
        return losses.addTo(
                membership.clusterState().snapshot(), new Visibility(Caller.runtimeOf(config.name()), true));
    }

    private static Node startObserver(
            LiveConfig liveConfig, Credentials credentials, Membership membership, long incarnation, NodeAccess access)
            throws IOException {
        NodeConfig config = liveConfig.current();
        membership.policy().onForbiddenChange(names -> credentials.watches().checkAll());
        membership.startHeartbeat(new ObserverReport(config.name(), config.cluster(), incarnation), report -> {});
        return new Node(liveConfig, membership, access, Optional.empty());
    }

    private static Node working(
            LiveConfig liveConfig,
            Credentials credentials,
            Membership membership,
            long incarnation,
            NodeAccess access,
            EngineOpener opener)
            throws IOException {
        NodeConfig config = liveConfig.current();
        Supplier<JobRules> jobRules = () -> liveConfig.current().jobRules();
        NodeRequests requests = membership.controlPlane().requests();
        AwayProcesses away = new AwayProcesses(
                config.name(), requests, () -> liveConfig.current().slurmJobsMaySpread());
        EngineOpener.RunningEngine opened = opener.open(config, credentials, away);
        Engine engine = opened.engine();
        CpuSpeedMonitor speedMonitor = CpuSpeedMonitor.start(config);
        Optional<DecisionLog> decisionLog = Optional.empty();
        try {
            decisionLog = DecisionLog.of(config);
            engine.setLimits(() -> membership.policy().parameters().limits());
            engine.setReadings(membership::readingOf);
            PeerEstimates peerEstimates = new PeerEstimates(Node::nowMillis, requests::exchangesProgramsWith);
            MoveOrders moves = new RootMoveOrders(config.name(), engine, requests, peerEstimates);
            ProcessSender sender = new ProcessSender(moves, peerEstimates);
            BalanceInputs inputs = new BalanceInputs(
                    config.name(),
                    membership.clusterState()::rows,
                    () -> KernelFeatures.has(KernelFeature.WRITE_TRACKING)
                            ? membership.policy().parameters()
                            : membership.policy().parameters().withoutRounds(),
                    membership.partnerSites(),
                    peerEstimates);
            Steering steering = new Steering(inputs, sender, Node::nowMillis, decisionLog.map(h -> h));
            NodeArchive archive = new NodeArchive(membership, config.stateDirectory(), incarnation, config.timeouts());
            BalanceReview review = new BalanceReview(inputs, archive.balancing(), Node::nowMillis);
            engine.onEndedMove(move -> {
                archive.moveEnded(move);
                review.moveEnded(move);
            });
            MpiBalancing mpi = new MpiBalancing(inputs, engine, moves, review, requests::senderOf, Node::nowMillis);
            SiteDetachment siteDetachment = new SiteDetachment(inputs, moves, Node::nowMillis);
            NodeDrain nodeDrain = new NodeDrain(
                    inputs, engine, sender, new AvailabilityFile(config.stateDirectory()), membership::reportUrgently);
            NodeSlurm slurm =
                    new NodeSlurm(liveConfig, engine, away, inputs, new HomeReturns(moves, Node::nowMillis), nodeDrain);
            Placement placement = new Placement(inputs, engine, sender);
            FileSurvey fileSurvey = new FileSurvey(inputs, engine);
            ScriptWatch scriptWatch = new ScriptWatch(peerEstimates);
            ForbiddenNodes forbiddenNodes = new ForbiddenNodes(engine, opened.jobConnections(), credentials.watches());
            membership.policy().onForbiddenChange(forbiddenNodes::update);
            HomeNodeRequests homeRequests = new HomeNodeRequests(
                    inputs,
                    engine,
                    membership.clusterState(),
                    nodeDrain,
                    new DrainPreview(inputs, engine, moves),
                    new JobAdmission(config.name(), jobRules, opened.jobTickets()),
                    forbiddenNodes,
                    slurm,
                    mpi,
                    steering,
                    membership::reportNow);
            InetSocketAddress streamPort = new InetSocketAddress(
                    config.bindAddress(), opened.streamPort().port());
            NodeReboots reboots = new NodeReboots(membership, liveConfig, nodeDrain, slurm.watch(), archive);
            NodeJobs jobs = new NodeJobs(
                    new NodeJobs.Parts(
                            membership,
                            engine,
                            opened.jobMoves(),
                            nodeDrain,
                            access,
                            jobRules,
                            opened.jobConnections(),
                            opened.jobTickets(),
                            archive,
                            slurm,
                            streamPort,
                            ConfiguredStore.of(config),
                            reboots),
                    liveConfig);
            JobSteering jobSteering = new JobSteering(inputs, jobs.forBalance(), review, Node::nowMillis);
            RequestServer requestServer = requests.answerWith(
                    homeRequests,
                    new PolicyCommands(membership),
                    archive.server(),
                    jobs.requests(),
                    config.clusterPort());
            engine.setGuestCheck(steering::refusal);
            engine.onChange(changed -> membership.reportUrgently());
            engine.onNewDescendant(child -> {
                if (!jobs.areLeaving()) {
                    placement.descendantManaged(child);
                }
            });
            String address = config.bindAddress() + ":" + opened.streamPort().port();
            HeapTrimmer heapTrimmer = HeapTrimmer.ofThisJvm();
            membership.startHeartbeat(
                    new ReportAssembly(
                            config.name(),
                            membership.partnerSites(),
                            address,
                            incarnation,
                            opened.cpu(),
                            engine,
                            new CgroupNodeProbe(speedMonitor::speed),
                            new ProcProcessProbe(),
                            () -> slurm.availability(nodeDrain.availability()),
                            () -> jobSteering.addTo(steering.recommendations()),
                            membership.clusterState()::rows),
                    report -> {
                        slurm.update(report);
                        siteDetachment.orderMovesHome(report);
                        fileSurvey.update(report);
                        scriptWatch.update(report);
                        review.update(report);
                        mpi.update(report);
                        steering.runRound(report);
                        jobSteering.update(report);
                        archive.ownReportChanged(report);
                        heapTrimmer.trimIfGrown();
                    });
            archive.start(jobs.forArchive());
            jobs.start();
            nodeDrain.start();
            placement.start();
            FramedRequests.serve(opened.streamPort(), requestServer::serve);
            ClusterOperator.NodeParts shared = new ClusterOperator.NodeParts(
                    homeRequests,
                    engine,
                    placement,
                    new JobHosts(inputs),
                    jobRules,
                    opened.jobConnections(),
                    jobs,
                    slurm);
            // The local socket opens last. All parts that answer local callers are ready by then.
            return new Node(
                    liveConfig,
                    membership,
                    access,
                    Optional.of(new EngineParts(shared, requestServer, nodeDrain, speedMonitor, decisionLog, archive)));
        } catch (IOException | RuntimeException | Error failed) {
            decisionLog.ifPresent(DecisionLog::close);
            speedMonitor.close();
            engine.stop(true);
            throw failed;
        }
    }

    private static PolicyKeeper policyKeeper(NodeConfig config) {
        Optional<Path> directory = config.observer() ? Optional.empty() : Optional.of(config.stateDirectory());
        return new PolicyKeeper(config.name(), directory, config.policy());
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    /**
     * Returns the address of this node in the cluster, {@code host:port}. Other nodes can use this address as a seed.
     */
    String groupAddress() {
        return membership.controlPlane().groupAddress();
    }

    /** Lets own programs stay on their hosts when the node stops, if the next runtime can take them over. */
    void prepareRestart() {
        Optional<String> risk = liveConfig.takeoverRisk();
        risk.ifPresent(
                cause -> LOG.warn(LogEvent.NODE_STOPPING, "bringing programs home before the restart: {}", cause));
        ownStayForRestart = Optional.of(risk.isEmpty());
    }

    /** Stops the node. Returns after {@link #STOP_MILLIS} at the latest, even if some part has not stopped. */
    @Override
    public void close() {
        Thread closing = Thread.ofPlatform().daemon().name("closing").start(this::closeAll);
        try {
            long deadline = System.nanoTime() + STOP_MILLIS * 1_000_000;
            while (!closing.join(STOP_LOG_INTERVAL)) {
                if (System.nanoTime() - deadline >= 0) {
                    LOG.warn(
                            LogEvent.NODE_STOP_TIMEOUT,
                            "node {} did not stop within {} ms, not waiting any longer",
                            config.name(),
                            STOP_MILLIS);
                    return;
                }
                String work = remainingWork();
                LOG.info(LogEvent.NODE_STOPPING, "node {} is stopping: {}", config.name(), work);
                ServiceState.stopping(work);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private String remainingWork() {
        return working.map(w -> w.shared().engine())
                .map(e -> "%d of its processes still away, %d guests still here"
                        .formatted(
                                e.homeProcesses().stream()
                                        .filter(home -> !home.node().equals(config.name()))
                                        .count(),
                                e.guests().size()))
                .orElse("leaving the cluster");
    }

    private static void moveGuestsAway(NodeDrain nodeDrain) {
        try {
            nodeDrain.moveGuestsAway(GUEST_MOVE_MILLIS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeAll() {
        NodeConfig.StopRules rules = liveConfig.current().stopRules();
        working.ifPresent(w -> w.speedMonitor().close());
        working.ifPresent(w -> w.shared().placement().close());
        working.ifPresent(w -> w.shared().jobs().pauseDrain());
        working.filter(w -> rules.guestsMoveToOtherNodes()).ifPresent(w -> moveGuestsAway(w.nodeDrain()));
        working.ifPresent(w -> w.nodeDrain().close());
        server.close();
        working.ifPresent(w -> w.shared().engine().stop(ownStayForRestart.orElse(rules.ownStayAway())));
        working.ifPresent(w -> w.requestServer().close());
        working.ifPresent(w -> w.shared().jobs().close());
        working.ifPresent(w -> w.shared().slurm().close());
        closeMetrics.run();
        working.ifPresent(w -> w.archive().close());
        membership.close();
        working.flatMap(EngineParts::decisionLog).ifPresent(DecisionLog::close);
        LOG.info(LogEvent.NODE_STOPPED, "node {} has stopped", config.name());
    }
}
