package org.fulcrum.runtime.member.membership;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PolicyKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that measures this member once per second, and then sends its report and gossip to other members. The thread
 * also sends snapshots to local listeners. After an important change, the next report is sent earlier, but at most 5
 * reports are sent per second. A node without programs and load skips every second measurement.
 */
public final class Heartbeat implements AutoCloseable {
    /** Mean interval between two measurements, milliseconds. */
    public static final long PERIOD_MILLIS = MemberTable.PERIOD_MILLIS;

    /**
     * Max random change of each interval, milliseconds. Without this change, nodes that started together would always
     * send together.
     */
    static final long JITTER_MILLIS = PERIOD_MILLIS / 10;

    /** Min interval between two reports, milliseconds. */
    static final long MIN_GAP_MILLIS = 200;

    /** A report lists all processes, so a node with hundreds of them sends fewer urgent reports. */
    private static final long GAP_MILLIS_PER_PROCESS = 1;

    private static final int BEATS_PER_REPETITION = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    private final SelfReport self;
    private final ClusterState clusterState;
    private final ControlPlane controlPlane;
    private final PolicyKeeper policy;
    private final PartnerSites partnerSites;
    private final Consumer<NodeReport> reportListener;
    private final ListFetcher listFetcher;
    private final Repetition repetition = new Repetition(BEATS_PER_REPETITION);
    private final Resting resting = new Resting();
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final Semaphore earlyBeatRequests = new Semaphore(0);
    private final AtomicLong viewChanges = new AtomicLong();
    private final AtomicBoolean changed = new AtomicBoolean();
    private final AtomicBoolean needsDecision = new AtomicBoolean();
    private final Thread thread = Thread.ofPlatform().daemon().name("heartbeat").unstarted(this::run);
    private volatile boolean stopped;

    private long gapMillis = MIN_GAP_MILLIS;
    private long sequence;
    private long changes;

    Heartbeat(
            SelfReport self,
            ClusterState clusterState,
            ControlPlane controlPlane,
            PolicyKeeper policy,
            PartnerSites partnerSites,
            Consumer<NodeReport> reportListener) {
        this.partnerSites = partnerSites;
        this.policy = policy;
        this.reportListener = reportListener;
        this.self = self;
        this.clusterState = clusterState;
        this.controlPlane = controlPlane;
        this.listFetcher = new ListFetcher(clusterState, controlPlane::requestReports);
    }

    void start() {
        thread.start();
    }

    /**
     * Starts the next heartbeat early and marks its report as urgent. Called after a change that others must know soon.
     */
    void reportUrgently() {
        changed.set(true);
        beatEarly();
    }

    /** Starts the next heartbeat early, because a new member may not know this member yet. */
    void viewChanged() {
        viewChanges.incrementAndGet();
        beatEarly();
    }

    /**
     * Starts the next heartbeat early, and passes its report to the listener. Called when another node has got room.
     */
    void decideEarly() {
        needsDecision.set(true);
        beatEarly();
    }

    private void beatEarly() {
        if (earlyBeatRequests.availablePermits() == 0) {
            earlyBeatRequests.release();
        }
    }

    private void run() {
        long nextNanos = System.nanoTime();

        boolean isRequested = false;
        while (!stopped) {
            try {
                if (System.nanoTime() - nextNanos >= 0) {
                    nextNanos = System.nanoTime() + periodNanos();
                    beatOrRest(isRequested);
                } else {
                    beat(false);
                }
            } catch (RuntimeException failed) {
                LOG.error(LogEvent.INTERNAL_ERROR, "heartbeat failed, the next one follows within 2 s", failed);
            }
            try {
                isRequested = pause(nextNanos, gapMillis);
            } catch (InterruptedException stopping) {
                return;
            }
        }
    }

    private void beatOrRest(boolean isRequested) {
        if (!resting.skipsMeasurement(isRequested || clusterState.hasListeners())) {
            beat(true);
        } else if (!controlPlane.isSmallSite()) {
            beat(false); // a large site needs the gossip of resting nodes, too
        }
    }

    private long periodNanos() {
        return (PERIOD_MILLIS + random.nextLong(-JITTER_MILLIS, JITTER_MILLIS + 1)) * 1_000_000;
    }

    private void beat(boolean measure) {
        if (measure) {
            measure();
            clusterState.tick();
        }
        if (clusterState.hasDeparted()) {
            return;
        }
        boolean urgent = changed.getAndSet(false);
        NodeReport report = urgent ? changed() : refreshOwnReport();
        gapMillis = Math.clamp(
                (report.homes().size() + report.guests().size()) * GAP_MILLIS_PER_PROCESS,
                MIN_GAP_MILLIS,
                PERIOD_MILLIS - JITTER_MILLIS);
        resting.note(report);
        // In a small site, each member gets each report. Gossip and settings then only make up for lost messages.
        boolean isComplete = !controlPlane.isSmallSite()
                || repetition.isDue(List.of(viewChanges.get(), report.incarnation(), policy.snapshot()));
        if (isComplete || urgent) {
            controlPlane.sendReport(report, recipients(report), urgent);
            controlPlane.gossip(clusterState.gossipWindow());
            policy.versionedPolicy().ifPresent(news -> controlPlane.sendPolicy(news, false));
        } else {
            controlPlane.sendOnlyReport(report);
        }
        if (controlPlane.isGateway()) {
            controlPlane.gossipToSites(
                    partnerSites.reportReceivers(controlPlane.reachableSites()),
                    clusterState.nodesWithIdleCpu(partnerSites.site()));
        }
        if (needsDecision.getAndSet(false) || measure || urgent) {
            reportListener.accept(report);
        }
        serveListeners();
    }

    private void serveListeners() {
        if (clusterState.hasListeners()) {
            listFetcher.requestOldLists();
        }
        clusterState.publish();
    }

    /**
     * Returns the nodes that need this report: the home nodes of guests, and the hosts of own processes. Home nodes
     * cannot measure what their processes use here. Hosts do not know the owners of their guests.
     */
    static Set<String> recipients(NodeReport report) {
        return Stream.concat(
                        report.guests().stream().map(guest -> guest.key().home()),
                        report.homes().stream().map(HomeReport::node))
                .filter(node -> !node.equals(report.name()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Sends an urgent report from the calling thread, so that the report has left when this method returns. */
    void reportNow() {
        if (!clusterState.hasDeparted()) {
            NodeReport report = changed();
            controlPlane.sendReport(report, recipients(report), true);
        }
    }

    private synchronized NodeReport changed() {
        changes++;
        return refreshOwnReport();
    }

    private synchronized void measure() {
        self.measure();
    }

    /**
     * Updates what this member knows about itself, so that answers to local users are current. Returns the new report.
     */
    synchronized NodeReport refreshOwnReport() {
        NodeReport measured = self.report(++sequence);
        long incarnation = Math.max(measured.incarnation(), clusterState.minIncarnation());
        NodeReport report = measured.withIncarnation(incarnation, changes);
        clusterState.updateOwnReport(report);
        return report;
    }

    /**
     * Requests new lists of processes and moves from members whose lists are missing or old. Waits up to 500 ms for the
     * answers.
     */
    void fetchLists() {
        listFetcher.requestAndAwait();
    }

    /**
     * Waits until the next measurement or until an early heartbeat is requested, but at least {@code minMillis}.
     * Meanwhile, sends snapshots to the listeners when other members have sent news. Returns whether a heartbeat was
     * requested.
     */
    private boolean pause(long untilNanos, long minMillis) throws InterruptedException {
        long gapNanos = TimeUnit.MILLISECONDS.toNanos(MIN_GAP_MILLIS);
        long earliestNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(minMillis);
        boolean isRequested = false;
        while (!stopped && !isRequested && untilNanos - System.nanoTime() > 0) {
            long leftNanos = untilNanos - System.nanoTime();
            isRequested = earlyBeatRequests.tryAcquire(
                    clusterState.hasListeners() ? Math.min(gapNanos, leftNanos) : leftNanos, TimeUnit.NANOSECONDS);
            if (!isRequested) {
                serveListeners();
            }
        }
        TimeUnit.NANOSECONDS.sleep(earliestNanos - System.nanoTime());
        return isRequested;
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}
