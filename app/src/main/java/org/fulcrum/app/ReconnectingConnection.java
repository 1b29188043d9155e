package org.fulcrum.app;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.request.Request;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that is opened again when no news arrives. Subscriptions outlast the single connections. While there is
 * no connection, all requests fail at once. Thread-safe.
 */
final class ReconnectingConnection implements Connection {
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

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        Connection connection = current;
        return connection == null
                ? CompletableFuture.failedFuture(
                        new OperatorException("no-connection", "the console has no connection to the cluster"))
                : connection.send(node, request);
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
}
