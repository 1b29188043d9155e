package org.fulcrum.runtime.node.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.archive.BalancingLog;
import org.fulcrum.runtime.jobmanager.NodeJobs;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.security.Credentials;

/** Serves {@code /metrics}. Callers are not authenticated, so their connections, time and memory are limited. */
public final class MetricsServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 32;
    private static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_HEADER_BYTES = 8_192;

    /** The meters are read at most once in this time, however many callers ask. */
    private static final Duration MAX_AGE = Duration.ofMillis(500);

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("metrics").factory());
    private final Supplier<String> meters;
    private byte[] page = {};
    private long pageNanos;

    MetricsServer(InetSocketAddress address, Supplier<String> meters) throws IOException {
        // The server of the JDK takes its limits only from system properties.
        Map.of(
                        "jdk.httpserver.maxConnections",
                        MAX_CONNECTIONS,
                        "sun.net.httpserver.maxReqTime",
                        TIMEOUT_SECONDS,
                        "sun.net.httpserver.maxRspTime",
                        TIMEOUT_SECONDS,
                        "sun.net.httpserver.maxReqHeaderSize",
                        MAX_HEADER_BYTES)
                .forEach((name, limit) -> System.setProperty(name, limit.toString()));
        this.meters = meters;
        server = HttpServer.create(address, MAX_CONNECTIONS, "/metrics", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    /** Opens the endpoint of a node. An observer has no engine. */
    public static MetricsServer open(
            InetSocketAddress address,
            ClusterState cluster,
            Supplier<ClusterSnapshot> snapshots,
            Credentials credentials,
            Optional<Engine> engine,
            Optional<NodeJobs> jobs,
            Optional<BalancingLog> gains)
            throws IOException {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new NodeMeters(cluster, credentials, registry).bind();
        engine.ifPresent(running -> new EngineMeters(running).bindTo(registry));
        jobs.ifPresent(own -> new JobMeters(own).bindTo(registry));
        gains.ifPresent(own -> new GainMeters(own).bindTo(registry));
        OutageMeters outages = new OutageMeters(registry);
        return new MetricsServer(address, () -> {
            outages.update(snapshots.get());
            return registry.scrape();
        });
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Connection", "close");
            if (!exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Allow", "GET");
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, -1);
                return;
            }
            byte[] body = page();
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private synchronized byte[] page() {
        if (page.length == 0 || System.nanoTime() - pageNanos > MAX_AGE.toNanos()) {
            page = meters.get().getBytes(StandardCharsets.UTF_8);
            pageNanos = System.nanoTime();
        }
        return page;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
