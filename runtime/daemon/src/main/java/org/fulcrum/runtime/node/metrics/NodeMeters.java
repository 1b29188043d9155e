package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Release;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.security.Credentials;

/** The meters of this node and of its view of the cluster. They read the latest reports, and measure nothing. */
record NodeMeters(ClusterState cluster, Credentials credentials, MeterRegistry registry) {
    void bind() {
        Release release = Release.current();
        gauge("build.info", "Release of this node.", () -> 1, "version", release.version(), "commit", release.commit());
        gauge(
                "node.info",
                "Name and site of this node.",
                () -> 1,
                "node",
                credentials.self().name(),
                "site",
                credentials.self().site());
        long start = Instant.now().getEpochSecond();
        gauge("start.time.seconds", "Start of this daemon, since 1970.", () -> start);
        if (credentials.enabled()) {
            gauge(
                    "certificate.expiry.timestamp.seconds",
                    "End of this node's certificate, since 1970.",
                    () -> credentials.expiry().orElseThrow().getEpochSecond());
        }
        for (NodeAvailability.State state : NodeAvailability.State.values()) {
            gauge(
                    "nodes",
                    "Nodes of the local site that this node sees, including itself.",
                    () -> nodes().filter(row -> row.report().availability().state() == state)
                            .count(),
                    "state",
                    NodeAvailability.of(state).word());
        }
        gauge(
                "gossip.age.seconds",
                "Age of the oldest report of a node of the local site.",
                () -> nodes().mapToLong(MemberTable.Row::ageMillis).max().orElse(0) / 1e3);
        gauge("cpu.capacity.cores", "CPUs that this node may use.", own(NodeReading::cpuCount));
        gauge("cpu.demand.cores", "CPUs that the processes of this node would use.", own(NodeReading::demand));
        gauge("memory.capacity.bytes", "Memory that this node may use.", own(NodeReading::memoryTotalBytes));
        gauge("memory.available.bytes", "Memory that is still available.", own(NodeReading::memoryAvailableBytes));
        stall("cpu", NodeReading::cpuPressurePercent);
        stall("memory", NodeReading::memoryPressurePercent);
        stall("io", NodeReading::ioPressurePercent);
    }

    private void stall(String resource, ToDoubleFunction<NodeReading> percent) {
        gauge(
                "stall.ratio",
                "Part of the last 10 s in which a task waited for the resource.",
                own(reading -> percent.applyAsDouble(reading) / 100),
                "resource",
                resource);
    }

    private void gauge(String name, String help, Supplier<Number> value, String... tags) {
        Gauge.builder("fulcrum." + name, value).description(help).tags(tags).register(registry);
    }

    private Stream<MemberTable.Row<NodeReport>> nodes() {
        return cluster.rows().stream()
                .filter(row -> !row.report().observer()
                        && row.report().site().equals(credentials.self().site()));
    }

    /** Returns a figure of this node, which is NaN if the kernel does not provide it. */
    private Supplier<Number> own(ToDoubleFunction<NodeReading> figure) {
        return () -> cluster.readingOf(credentials.self().name()).stream()
                .mapToDouble(figure)
                .filter(value -> value >= 0)
                .findAny()
                .orElse(Double.NaN);
    }
}
