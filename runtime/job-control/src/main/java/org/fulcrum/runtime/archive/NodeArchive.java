package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.report.UserNames;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archive of one node. Its thread stores events, exchanges events and losses with other nodes, and does the work of
 * an archivist once per second. No public method blocks, except {@link #close}. Thread-safe.
 */
public final class NodeArchive implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeArchive.class);

    private static final long TICK_MILLIS = 1_000;
    private static final int TICKS_PER_GOSSIP = 3;
    private static final int TICKS_PER_CLEANUP = 600;
    private static final int MAX_WAITING = 4096;
    private static final int EVENTS_PER_MESSAGE = 16;
    private static final int LOSSES_PER_GOSSIP = 8;
    private static final int ORDERS_PER_TICK = 16;

    /** Each node sends its gains so seldom that an archivist gets at most this many messages per tick. */
    private static final int GAINS_PER_TICK = 10;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /** The content of {@link ControlMessage.ArchiveNews}. Release 0.4 ignores {@code balancing}. */
    record News(
            List<StoredEvent> events,
            List<Loss> losses,
            @Nullable Roster roster,
            @Nullable String balancing) {
        News(List<StoredEvent> events, List<Loss> losses, @Nullable Roster roster) {
            this(events, losses, roster, null);
        }

        News {
            events = List.copyOf(events);
            losses = List.copyOf(losses);
        }
    }

    private final Membership membership;
    private final EventLog events;
    private final LossTable losses;
    private final SampleLog samples;
    private final SnapshotLog snapshots;
    private final BalancingLog balancing;
    private final Rosters rosters = new Rosters();
    private final OwnRoster ownRoster;
    private final OwnEvents ownEvents;
    private final DeathWatch deathWatch;
    private final LossReview lossReview;
    private final UserNames users = new UserNames(Path.of("/etc/passwd"));
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>(MAX_WAITING);
    private final Thread thread = Thread.ofPlatform().daemon().name("archive").unstarted(this::run);

    /** The availability before this runtime has begun to stop. */
    private volatile NodeAvailability lastOrder = NodeAvailability.OPEN;

    // Only the archive's thread uses the following fields.
    private final List<StoredEvent> unsent = new ArrayList<>();
    private final SiteWait eventWait = new SiteWait();
    private final SiteWait sampleWait = new SiteWait();
    private final PortWatch portWatch = new PortWatch();
    private boolean stopped;
    private long ticks;
    private long sampledAtMillis;
    private int moves;
    private int failedMoves;

    /** Opens the archive in the state directory of a node. */
    public NodeArchive(Membership membership, Path stateDirectory, long incarnation, OutageTimeouts timeouts) {
        this.membership = membership;
        events = new EventLog(stateDirectory);
        losses = new LossTable(stateDirectory);
        samples = new SampleLog(stateDirectory);
        snapshots = new SnapshotLog(stateDirectory);
        balancing = new BalancingLog(stateDirectory);
        submit(balancing::load);
        ownRoster = new OwnRoster(membership.name(), NodeArchive::monotonicMillis);
        ownEvents = new OwnEvents(membership.name(), incarnation, ownRoster, this::addOwn);
        deathWatch = new DeathWatch(membership.clusterState()::hasLeft, monotonicMillis());
        lossReview = new LossReview(
                membership.clusterState()::hasLeft, portWatch::isRefused, timeouts, rosters, this::addOwn);
        submit(() -> ownEvents.nodeChanged("has started", incarnation));
    }

    /** Starts the thread. */
    public void start(JobSource jobs) {
        ownRoster.use(jobs);
        membership.onArchiveNews(news ->
                submit(() -> PackedJson.unpack(news.packed(), News.class).ifPresent(this::receive)));
        thread.start();
    }

    /** Returns the part that answers the questions of local users and other members. */
    public ArchiveRequests server() {
        return new ArchiveServer(this);
    }

    /** Returns the losses that this node knows. */
    public LossSource losses() {
        return losses;
    }

    /** Returns the log of this node's gains and decisions. */
    public BalancingLog balancing() {
        return balancing;
    }

    EventLog events() {
        return events;
    }

    SampleLog samples() {
        return samples;
    }

    SnapshotLog snapshots() {
        return snapshots;
    }

    /** Records a move of a program whose home is this node. */
    public void moveEnded(Engine.EndedMove move) {
        long now = System.currentTimeMillis();
        ProcessStatus process = move.process();
        submit(() -> {
            String command = process.command().isEmpty()
                    ? membership
                            .clusterState()
                            .homeReport(membership.name(), process.key().pid())
                            .map(HomeReport::command)
                            .orElse("")
                    : process.command();
            ownEvents.moveEnded(
                    move,
                    new StoredProgram(
                            membership.name(),
                            process.key().pid(),
                            process.uid(),
                            users.of(process.uid()),
                            command,
                            ownRoster.jobOf(process.key().pid(), process.uid())),
                    now);
        });
    }

    /** Records that this node has switched off another node, has failed to do so, or has spared that node. */
    public void fenceEnded(String node, ClusterEvent.Result result, String detail, String reason) {
        long now = System.currentTimeMillis();
        submit(() -> ownEvents.fenceEnded(node, result, detail, reason, now));
    }

    /** Records the move or the loss of a job of this node. */
    public void jobChanged(JobEvent event) {
        long now = System.currentTimeMillis();
        submit(() -> ownEvents.jobChanged(event, now));
    }

    /**
     * Tells all nodes that this node goes off for maintenance, if it is out of service by an order and empty. Must
     * precede the farewell.
     */
    public void announceAbsence() {
        membership.refreshOwnReport();
        membership.clusterState().rows().stream()
                .map(MemberTable.Row::report)
                .filter(report -> report.name().equals(membership.name()) && report.isEmpty())
                .findFirst()
                .ifPresent(own -> {
                    NodeAvailability order = own.availability().isClosedByOrder() ? own.availability() : lastOrder;
                    if (order.isClosedByOrder()) {
                        Loss absence = Loss.ofAbsence(
                                own,
                                Long.MAX_VALUE,
                                new Loss.Absence(System.currentTimeMillis(), order.orderedBy(), order.reason()),
                                Optional.ofNullable(losses.all().get(own.name())));
                        publish(List.of(absence));
                        submit(() -> addOwn(absence.absenceEvent()));
                    }
                });
    }

    /** Records what has changed in this node's own report. */
    public void ownReportChanged(NodeReport report) {
        long now = System.currentTimeMillis();
        if (!report.availability().orderedBy().equals(NodeAvailability.ITSELF)) {
            lastOrder = report.availability();
        }
        submit(() -> {
            ownRoster.reportChanged(report);
            ownEvents.reportChanged(report, now);
            ownEvents.guestsChanged(report, this::siteOf, now);
        });
    }

    private Optional<String> siteOf(String node) {
        return membership.clusterState().rows().stream()
                .filter(row -> row.name().equals(node))
                .map(row -> row.report().site())
                .findFirst();
    }

    void requestEnded(Envelope request, ControlMessage.Answer answer) {
        long now = System.currentTimeMillis();
        if (!(request.question() instanceof ControlMessage.NodeQuestion
                || request.question() instanceof ControlMessage.ArchiveQuestion)) {
            submit(() -> ownEvents.requestEnded(request, answer, now));
        }
    }

    /** Stores changed losses, and sends them to all nodes. */
    void publish(List<Loss> changed) {
        if (!changed.isEmpty()) {
            changed.forEach(losses::merge);
            membership.clusterState().markChanged();
            List<String> nodes = SiteView.of(membership).presentNodeNames();
            changed.forEach(loss -> send(nodes, List.of(), List.of(loss)));
        }
    }

    private void submit(Runnable task) {
        if (!tasks.offer(task)) {
            LOG.debug("dropped an entry of the archive, because the disk is too slow");
        }
    }

    private void run() {
        long nextTick = monotonicMillis();
        while (!stopped) {
            try {
                long leftMillis = nextTick - monotonicMillis();
                Runnable task = leftMillis > 0 ? tasks.poll(leftMillis, TimeUnit.MILLISECONDS) : null;
                if (task == null) {
                    nextTick = monotonicMillis() + TICK_MILLIS;
                    tick();
                } else {
                    int before = unsent.size();
                    task.run();
                    if (unsent.size() > before) {
                        sendEvents(SiteView.of(membership));
                    }
                }
            } catch (InterruptedException interrupted) {
                return;
            } catch (RuntimeException failed) {
                LOG.error(LogEvent.INTERNAL_ERROR, "a step of the archive failed, continuing with the next", failed);
            }
        }
    }

    private void addOwn(StoredEvent event) {
        store(event);
        if (unsent.size() == MAX_WAITING) {
            unsent.removeFirst();
        }
        unsent.add(event);
    }

    private void store(StoredEvent event) {
        events.add(event, System.currentTimeMillis());
        if (event.kind() == ClusterEvent.Kind.MOVE) {
            moves++;
            failedMoves += event.result() == ClusterEvent.Result.DONE ? 0 : 1;
        }
    }

    private void receive(News news) {
        news.events.forEach(this::store);
        Optional.ofNullable(news.roster).ifPresent(rosters::add);
        Optional.ofNullable(news.balancing).ifPresent(json -> balancing.receive(json, System.currentTimeMillis()));
        for (Loss loss : news.losses) {
            if (losses.merge(loss)) {
                membership.clusterState().markChanged();
            }
        }
    }

    private void tick() {
        long now = System.currentTimeMillis();
        SiteView site = SiteView.of(membership);
        ownRoster.due(site.archivists(), site.members().size()).ifPresent(roster -> sendRoster(site, roster));
        if (site.archivists().contains(membership.name())) {
            workAsArchivist(site, now);
        } else {
            deathWatch.clear();
        }
        sendEvents(site);
        sendBalancing(site, ticks % Math.ceilDiv(site.members().size() + 1, GAINS_PER_TICK) == 0, now);
        balancing.save(false, now);
        if (ticks % TICKS_PER_GOSSIP == 0) {
            gossipLosses(site);
        }
        losses.save();
        if (ticks++ % TICKS_PER_CLEANUP == 0) {
            events.removeOld(now);
            samples.removeOld(now);
            snapshots.removeOld(now);
            balancing.removeOld(now);
        }
    }

    private void workAsArchivist(SiteView figures, long now) {
        boolean knowsSite = sampleWait.isOver(knowsSite(figures), monotonicMillis());
        if (knowsSite) {
            membership.requestForArchive(SampleLog.INTERVAL, figures.members().size() <= SiteView.SMALL_SITE);
        }
        List<MemberTable.Row<NodeReport>> rows = membership.rowsWithArguments();
        SiteView site = SiteView.of(membership, rows);
        portWatch.update(site);
        // Gossip carries the state of a closed node, but not the order behind it.
        membership
                .controlPlane()
                .requestReports(site.presentNodes()
                        .filter(row -> !row.report().availability().isOpen()
                                && row.report().availability().orderedBy().isEmpty())
                        .map(MemberTable.Row::name)
                        .limit(ORDERS_PER_TICK)
                        .toList());
        Map<String, Loss> known = losses.all();
        publish(lossReview.update(site, deathWatch.update(site, known, monotonicMillis()), known, now));
        if (knowsSite && Math.abs(now - sampledAtMillis) >= SampleLog.INTERVAL.toMillis() && !deathWatch.isIsolated()) {
            sampledAtMillis = now;
            samples.add(site.presentNodes().map(MemberTable.Row::report).toList(), moves, failedMoves, now);
            moves = 0;
            failedMoves = 0;
            if (snapshots.isDue(now)) {
                snapshots.add(StoredSnapshot.of(
                        now,
                        rows,
                        membership.clusterState()::automationOf,
                        losses.shown(),
                        membership.policy().snapshot(),
                        rows.stream()
                                .flatMap(row -> rosters.of(row.report()).stream())
                                .filter(roster -> !roster.jobs().isEmpty())
                                .toList()));
            }
        }
    }

    private boolean knowsSite(SiteView site) {
        return site.inView().size() >= 0.9 * membership.controlPlane().groupSize();
    }

    /** Sends copies of this node's events to the archivists. The events wait while the archivists are uncertain. */
    private void sendEvents(SiteView site) {
        if (site.archivists().size() <= 1) {
            eventWait.restart(); // this node is alone, so nobody could store a copy
        } else if (eventWait.isOver(site.hearsAnotherMember() && knowsSite(site), monotonicMillis())) {
            unsent.stream()
                    .gather(Gatherers.windowFixed(EVENTS_PER_MESSAGE))
                    .forEach(batch -> send(site.archivists(), batch, List.of()));
            unsent.clear();
        }
    }

    private void sendBalancing(SiteView site, boolean withAmounts, long now) {
        balancing.takeNews(withAmounts, now).ifPresent(json -> {
            balancing.receive(json, now);
            sendPacked(site.archivists(), PackedJson.pack(new News(List.of(), List.of(), null, json)));
        });
    }

    /** Leaves out the later jobs if the roster does not fit into one message. */
    private void sendRoster(SiteView site, Roster roster) {
        String packed = PackedJson.pack(new News(List.of(), List.of(), roster));
        if (packed.length() <= ArchiveServer.PAGE_CHARS) {
            rosters.add(roster);
            sendPacked(site.archivists(), packed);
        } else if (!roster.jobs().isEmpty()) {
            sendRoster(
                    site,
                    new Roster(
                            roster.node(),
                            roster.incarnation(),
                            roster.jobs().subList(0, roster.jobs().size() / 2),
                            roster.others()));
        }
    }

    /** Sends some losses to one random node, which may have been away when they changed. */
    private void gossipLosses(SiteView site) {
        List<Loss> all = new ArrayList<>(losses.all().values());
        if (!all.isEmpty()) {
            List<String> nodes = new ArrayList<>(site.presentNodeNames());
            nodes.remove(membership.name());
            Collections.shuffle(nodes);
            Collections.shuffle(all);
            all.stream()
                    .limit(LOSSES_PER_GOSSIP)
                    .forEach(loss -> send(nodes.stream().limit(1).toList(), List.of(), List.of(loss)));
        }
    }

    private void send(List<String> nodes, List<StoredEvent> someEvents, List<Loss> someLosses) {
        sendPacked(nodes, pack(someEvents, someLosses));
    }

    private void sendPacked(List<String> nodes, String packed) {
        membership
                .controlPlane()
                .sendArchiveNews(
                        nodes.stream()
                                .filter(node -> !node.equals(membership.name()))
                                .toList(),
                        new ControlMessage.ArchiveNews(packed));
    }

    /** Packs news for one message. Shortens the command lines of lost programs if they do not fit. */
    static String pack(List<StoredEvent> someEvents, List<Loss> someLosses) {
        String packed = PackedJson.pack(new News(someEvents, someLosses, null));
        return packed.length() <= ArchiveServer.PAGE_CHARS
                ? packed
                : PackedJson.pack(new News(
                        someEvents,
                        someLosses.stream()
                                .map(loss -> loss.map(program -> Optional.of(program.shortened(24))))
                                .toList(),
                        null));
    }

    private static long monotonicMillis() {
        return System.nanoTime() / 1_000_000;
    }

    /** Records the stop of this node. Waits at most 2 s for the disk. */
    @Override
    public void close() {
        announceAbsence();
        submit(() -> {
            stopped = true;
            eventWait.expire();
            ownEvents.nodeChanged("has stopped", System.currentTimeMillis());
            sendBalancing(SiteView.of(membership), true, System.currentTimeMillis());
            balancing.save(true, System.currentTimeMillis());
            losses.save();
        });
        try {
            if (!thread.join(STOP_TIMEOUT)) {
                thread.interrupt();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
