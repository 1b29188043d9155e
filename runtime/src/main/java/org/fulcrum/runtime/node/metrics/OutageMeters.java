package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;

/** The meters of nodes that do not respond, and of their programs. They are updated before each scrape. */
final class OutageMeters {
    private final AtomicLong nodes = new AtomicLong();
    private final AtomicLong programs = new AtomicLong();

    OutageMeters(MeterRegistry registry) {
        Gauge.builder("fulcrum.nodes.not.responding", nodes::get)
                .description("Nodes of the local site that do not respond, and are not known to be dead.")
                .register(registry);
        Gauge.builder("fulcrum.programs.unreachable", programs::get)
                .description("Programs of this node whose host does not respond.")
                .register(registry);
    }

    void update(ClusterSnapshot snapshot) {
        nodes.set(snapshot.losses().stream().filter(NodeLoss::isNotResponding).count());
        programs.set(snapshot.unreachablePrograms().keySet().stream()
                .filter(key -> key.home().equals(snapshot.self()))
                .count());
    }
}
