package org.fulcrum.runtime.scheduling;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.move.Engine;

/**
 * Compares the mapped files of this node's processes with those of other nodes, before a move needs the result. The
 * nodes then have time to compute hashes, and the balance knows how many bytes a move would transfer. Thread-safe.
 */
public final class FileSurvey {
    /** Number of nodes that are asked. The least loaded nodes are the most likely targets. */
    private static final int MAX_NODES = 8;

    private static final long FIRST_AGE_MILLIS = 1_000;
    private static final long MAX_INTERVAL_MILLIS = 300_000;

    private final BalanceInputs inputs;
    private final Engine engine;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<ProcessKey, Comparison> comparisons = new ConcurrentHashMap<>();

    /** The result for the node that lacks the fewest bytes, and the age of the process at which it is checked again. */
    private record Comparison(long missingBytes, long nextAgeMillis) {}

    /** Creates the survey of a node. */
    public FileSurvey(BalanceInputs inputs, Engine engine) {
        this.inputs = inputs;
        this.engine = engine;
    }

    /** Starts the comparisons that are due, on another thread. The interval doubles with the age of a process. */
    public void update(NodeReport own) {
        comparisons.keySet().retainAll(own.homes().stream().map(this::key).collect(Collectors.toSet()));
        List<HomeReport> due = own.homes().stream().filter(this::isDue).toList();
        if (!due.isEmpty() && running.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("file survey").start(() -> {
                try {
                    compare(due);
                } finally {
                    running.set(false);
                }
            });
        }
    }

    private boolean isDue(HomeReport home) {
        Comparison last = comparisons.get(key(home));
        return home.residency() == Residency.AT_HOME
                && home.demand() >= ProcessView.MIN_DEMAND
                && home.aliveMillis() >= (last == null ? FIRST_AGE_MILLIS : last.nextAgeMillis());
    }

    private void compare(List<HomeReport> processes) {
        List<NodeView> nodes = inputs
                .otherNodes(inputs.partnerSites().attached(inputs.rows().get()))
                .stream()
                .filter(known -> known.ageMillis() <= inputs.parameters().get().freshMillis())
                .map(KnownNode::node)
                .filter(node -> node.availability() == Availability.OPEN)
                .sorted(Comparator.comparingDouble(NodeView::loadPerCore))
                .toList();
        for (HomeReport home : processes) {
            // The paths of its files must not reach a site to which the process cannot move automatically.
            boolean mayLeaveSite =
                    home.terms().automatic() && home.terms().otherSites() && !engine.isPrivileged(home.pid());
            long missingBytes = nodes.stream()
                    .filter(node -> mayLeaveSite || node.site().equals(inputs.site()))
                    .limit(MAX_NODES)
                    .map(NodeView::name)
                    .mapToLong(node -> engine.missingFileBytes(home.pid(), node))
                    .min()
                    .orElse(0);
            comparisons.put(
                    key(home),
                    new Comparison(
                            missingBytes, home.aliveMillis() + Math.min(MAX_INTERVAL_MILLIS, home.aliveMillis())));
        }
        inputs.estimates()
                .setMissingFileBytes(comparisons.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, entry -> entry.getValue().missingBytes())));
    }

    private ProcessKey key(HomeReport home) {
        return new ProcessKey(inputs.self(), home.pid());
    }
}
