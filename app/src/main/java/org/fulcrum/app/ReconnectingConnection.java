package org.fulcrum.app;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Archive;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.reboot.Reboots;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that is opened again when no news arrives. Subscriptions outlast the single connections. While there is
 * no connection, all requests fail at once. Thread-safe.
 */
final class ReconnectingConnection implements Connection, Archive {
    private static final Logger LOG = LoggerFactory.getLogger(ReconnectingConnection.class);

    /** Time without news after which a connection is replaced. A shorter gap usually heals by itself. */
    static final Duration TIMEOUT = Duration.ofSeconds(12);

    private final Callable<Connection> opener;
    private final Clock clock;
    private final Duration checkInterval;
    private final NewsWatch news;
    private final List<Consumer<ClusterSnapshot>> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Connection current;
    private volatile ClusterSnapshot latest;
    private volatile Instant openedAt = Instant.MIN;
    private volatile boolean closed;

    /**
     * Opens the first connection, and blocks until then.
     *
     * @param opener opens a connection; may block
     * @param checkInterval time between two checks, and between two attempts to connect
     */
    ReconnectingConnection(Callable<Connection> opener, Clock clock, Duration checkInterval) throws Exception {
        this.opener = opener;
        this.clock = clock;
        this.checkInterval = checkInterval;
        Connection first = opener.call();
        news = new NewsWatch(clock);
        latest = first.snapshot();
        use(first);
        Thread.ofPlatform().name("reconnect").daemon().start(this::watch);
    }

    private synchronized void use(Connection connection) {
        if (closed) {
            connection.close();
            return;
        }
        current = connection;
        openedAt = clock.instant();
        // Closing the connection ends this subscription.
        var _ = connection.subscribe(snapshot -> {
            if (connection.equals(current)) {
                latest = snapshot;
                news.receive(snapshot);
                listeners.forEach(listener -> listener.accept(snapshot));
            }
        });
    }

    private void watch() {
        while (!closed) {
            LockSupport.parkNanos(checkInterval.toNanos());
            if (current != null
                    && news.silence().compareTo(TIMEOUT) >= 0
                    && openedAt.plus(TIMEOUT).isBefore(clock.instant())) {
                LOG.warn(
                        "no news of the cluster for {} s, connecting again",
                        news.silence().toSeconds());
                disconnect();
            }
            if (current == null && !closed) {
                try {
                    use(opener.call());
                } catch (Exception failed) {
                    LOG.debug("cannot connect, retrying: {}", failed.getMessage());
                }
            }
        }
    }

    private synchronized void disconnect() {
        Connection old = current;
        current = null;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }

    <T> CompletableFuture<T> ask(Function<Connection, CompletableFuture<T>> request) {
        Connection connection = current;
        return connection == null
                ? CompletableFuture.failedFuture(
                        new OperatorException("no-connection", "the console has no connection to the cluster"))
                : request.apply(connection);
    }

    @Override
    public ClusterSnapshot snapshot() {
        return latest;
    }

    /** Also passes the latest snapshot at once, unless it is outdated. */
    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        if (!news.isLost()) {
            listener.accept(latest);
        }
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        return ask(connection -> connection.explain(process, to));
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return ask(connection -> connection.move(process, to, order));
    }

    @Override
    public CompletableFuture<String> cancel(ProcessKey process) {
        return ask(connection -> connection.cancel(process));
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        return ask(connection -> connection.changeTerms(process, change));
    }

    @Override
    public CompletableFuture<ProcessKey> adopt(int pid) {
        return ask(connection -> connection.adopt(pid));
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        return ask(connection -> connection.orderNode(node, order, reason));
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        return ask(connection -> connection.drainPlan(node));
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        return ask(connection -> connection.changePolicy(changes));
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        return ask(connection -> connection.orderSite(site, order));
    }

    @Override
    public CompletableFuture<NodeLoss> dismissLoss(String node) {
        return ask(connection -> connection.dismissLoss(node));
    }

    @Override
    public CompletableFuture<Access> access() {
        return ask(Connection::access);
    }

    @Override
    public CompletableFuture<List<NodePartners>> partners() {
        return ask(Connection::partners);
    }

    @Override
    public CompletableFuture<NodeReadiness> survey(String node) {
        return ask(connection -> connection.survey(node));
    }

    @Override
    public Jobs jobs() {
        return new ReconnectingJobs(this);
    }

    @Override
    public Reboots reboots() {
        return new ReconnectingReboots(this);
    }

    @Override
    public Archive archive() {
        return this;
    }

    @Override
    public CompletableFuture<EventList> events(Instant since) {
        return ask(connection -> connection.archive().events(since));
    }

    @Override
    public CompletableFuture<List<NodeSample>> nodeSamples(String node) {
        return ask(connection -> connection.archive().nodeSamples(node));
    }

    @Override
    public CompletableFuture<List<ClusterSample>> clusterSamples() {
        return ask(connection -> connection.archive().clusterSamples());
    }

    @Override
    public CompletableFuture<ClusterSnapshot> snapshotAt(Instant time) {
        return ask(connection -> connection.archive().snapshotAt(time));
    }

    @Override
    public CompletableFuture<List<JobSnapshot>> jobsAt(Instant time) {
        return ask(connection -> connection.archive().jobsAt(time));
    }

    @Override
    public CompletableFuture<Past> pastAt(Instant time) {
        return ask(connection -> connection.archive().pastAt(time));
    }
}
