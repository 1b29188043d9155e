package org.fulcrum.runtime.node.jobs;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.fulcrum.runtime.platform.NodeReading;

/**
 * Chooses new homes. A job counts as load of its target until the reports of the target can include the job.
 * Thread-safe.
 */
final class JobTargets {
    private static final long COUNTED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PREFERRED_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Another node of the site that accepts processes. A silent node may be off. */
    record Candidate(String name, NodeReading reading, boolean isSilent) {}

    /**
     * The other nodes at the time when a rolling reboot drains this node.
     *
     * @param previous the node that has just rebooted, and so is idle; empty if there is none
     */
    record RebootTurn(String previous, Set<String> later) {
        static final RebootTurn NONE = new RebootTurn("", Set.of());

        static RebootTurn of(String node, List<String> order) {
            int position = order.indexOf(node);
            return new RebootTurn(
                    position > 0 ? order.get(position - 1) : "", Set.copyOf(order.subList(position + 1, order.size())));
        }
    }

    private record Preference(String node, long atNanos) {}

    private record Assignment(String node, JobSize size, long atNanos) {}

    private final Supplier<List<Candidate>> candidates;
    private final Predicate<String> mustBeEmptied;
    private final String idleNode;
    private final Map<String, Assignment> assignments = new HashMap<>();
    private final Map<String, Preference> preferences = new HashMap<>();

    JobTargets(Supplier<List<Candidate>> candidates) {
        this(candidates, _ -> false);
    }

    /** {@code mustBeEmptied} tests whether a job would soon have to leave a node again. */
    JobTargets(Supplier<List<Candidate>> candidates, Predicate<String> mustBeEmptied) {
        this(candidates, mustBeEmptied, "");
    }

    private JobTargets(Supplier<List<Candidate>> candidates, Predicate<String> mustBeEmptied, String idleNode) {
        this.idleNode = idleNode;
        this.candidates = candidates;
        this.mustBeEmptied = mustBeEmptied;
    }

    /** Returns a separate instance for a preview, whose choices do not count here. */
    JobTargets preview() {
        return preview(RebootTurn.NONE);
    }

    JobTargets preview(RebootTurn turn) {
        return new JobTargets(candidates, mustBeEmptied.or(turn.later::contains), turn.previous);
    }

    /** Lets a job go to the node that a plan has named, if that node has room within 5 min. */
    synchronized void prefer(String jobId, String node) {
        long now = System.nanoTime();
        preferences.values().removeIf(preference -> now - preference.atNanos > PREFERRED_NANOS);
        preferences.put(jobId, new Preference(node, now));
    }

    /** Chooses the node with the lowest load per speed. Silent nodes and nodes with too little memory come last. */
    synchronized Optional<String> choose(String jobId, JobSize size, Predicate<String> isAllowed) {
        long now = System.nanoTime();
        assignments.values().removeIf(assignment -> now - assignment.atNanos > COUNTED_NANOS);
        Optional<String> planned = Optional.ofNullable(preferences.remove(jobId))
                .filter(preference -> now - preference.atNanos <= PREFERRED_NANOS)
                .map(Preference::node);
        Optional<String> best = candidates.get().stream()
                .filter(node -> isAllowed.test(node.name))
                .min(Comparator.comparing(Candidate::isSilent)
                        .thenComparing(node ->
                                node.reading.memoryAvailableBytes() < size.bytes() + assigned(node, JobSize::bytes))
                        .thenComparing(node -> mustBeEmptied.test(node.name))
                        .thenComparing(node -> !planned.equals(Optional.of(node.name)))
                        .thenComparingDouble(node -> (demand(node) + size.demand() + assigned(node, JobSize::demand))
                                / capacity(node.reading))
                        .thenComparing(Candidate::name))
                .map(Candidate::name);
        best.ifPresent(node -> assignments.put(jobId, new Assignment(node, size, now)));
        return best;
    }

    synchronized void cancel(String jobId) {
        assignments.remove(jobId);
    }

    private double demand(Candidate node) {
        return node.name.equals(idleNode) ? 0 : node.reading.demand();
    }

    private long assigned(Candidate node, ToLongFunction<JobSize> part) {
        return assignments.values().stream()
                .filter(assignment -> assignment.node.equals(node.name))
                .map(Assignment::size)
                .mapToLong(part)
                .sum();
    }

    private static double capacity(NodeReading reading) {
        return reading.cpuCount() * (reading.speed() > 0 ? reading.speed() : 1);
    }
}
