package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;

/** The meters of nodes that do not respond, and of their programs. They are updated before each scrape. */
final class OutageMeters {
    /**
     * Only the first nodes of a site name the nodes that are off, so that the series do not grow with the square of its
     * size.
     */
    private static final int REPORTERS = 3;

    private final AtomicLong nodes = new AtomicLong();
    private final AtomicLong programs = new AtomicLong();
    private final MultiGauge off;

    OutageMeters(MeterRegistry registry) {
        off = MultiGauge.builder("fulcrum.node.off")
                .description("Whether a node of the local site is off for maintenance.")
                .register(registry);
        Gauge.builder("fulcrum.nodes.not.responding", nodes::get)
                .description("Nodes of the local site that do not respond, and are not known to be dead.")
                .register(registry);
        Gauge.builder("fulcrum.programs.unreachable", programs::get)
                .description("Programs of this node whose host does not respond.")
                .register(registry);
    }

    void update(ClusterSnapshot snapshot) {
        String site = snapshot.node(snapshot.self()).map(NodeSnapshot::site).orElse("");
        boolean reports = snapshot.nodes().stream()
                .filter(node -> !node.observer() && node.site().equals(site))
                .limit(REPORTERS)
                .anyMatch(NodeSnapshot::self);
        Stream<MultiGauge.Row<?>> others =
                snapshot.off().stream().filter(_ -> reports).map(node -> row(node.node(), node.site(), 1));
        off.register(
                Stream.concat(Stream.of(row(snapshot.self(), site, 0)), others).toList());
        nodes.set(snapshot.losses().stream().filter(NodeLoss::isNotResponding).count());
        programs.set(snapshot.unreachablePrograms().keySet().stream()
                .filter(key -> key.home().equals(snapshot.self()))
                .count());
    }

    private static MultiGauge.Row<?> row(String node, String site, int value) {
        return MultiGauge.Row.of(Tags.of("node", node, "site", site), value);
    }
}
