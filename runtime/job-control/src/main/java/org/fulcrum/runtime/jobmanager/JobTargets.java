package org.fulcrum.runtime.jobmanager;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes.Candidate;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.work.NodeClock;

/**
 * Chooses new homes. A job counts as load of its target until the reports of the target can include the job.
 * Thread-safe.
 */
final class JobTargets {
    private static final int MAX_ATTEMPTS = 8;
    private static final long COUNTED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PREFERRED_NANOS = TimeUnit.MINUTES.toNanos(5);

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

    private final NodeClock clock;
    private final Supplier<List<Candidate>> candidates;
    private final Predicate<String> mustBeEmptied;
    private final String idleNode;
    private final Map<String, Assignment> assignments = new HashMap<>();
    private final Map<String, Preference> preferences = new HashMap<>();

    /** {@code mustBeEmptied} tests whether a job would soon have to leave a node again. */
    JobTargets(NodeClock clock, Supplier<List<Candidate>> candidates, Predicate<String> mustBeEmptied) {
        this(clock, candidates, mustBeEmptied, "");
    }

    private JobTargets(
            NodeClock clock, Supplier<List<Candidate>> candidates, Predicate<String> mustBeEmptied, String idleNode) {
        this.clock = clock;
        this.idleNode = idleNode;
        this.candidates = candidates;
        this.mustBeEmptied = mustBeEmptied;
    }

    /** Returns a separate instance for a preview, whose choices do not count here. */
    JobTargets preview() {
        return preview(RebootTurn.NONE);
    }

    JobTargets preview(RebootTurn turn) {
        return new JobTargets(clock, candidates, mustBeEmptied.or(turn.later::contains), turn.previous);
    }

    /** Lets a job go to the node that a plan has named, if that node has room within 5 min. */
    synchronized void prefer(String jobId, String node) {
        long now = clock.nanos();
        preferences.values().removeIf(preference -> now - preference.atNanos > PREFERRED_NANOS);
        preferences.put(jobId, new Preference(node, now));
    }

    /** Offers a job to one node. */
    interface Offer<R> {
        R to(String node) throws OperatorException;
    }

    /**
     * Offers a job to the best nodes in turn, to at most 8. Returns the last answer; empty if no node is allowed.
     *
     * @param deservesNext tests a refusal, with the number of offers so far
     */
    <R> Optional<R> search(
            String jobId,
            JobSize size,
            Predicate<String> isAllowed,
            Offer<R> offer,
            Predicate<R> isAccepted,
            BiPredicate<R, Integer> deservesNext)
            throws OperatorException {
        Set<String> tried = new HashSet<>();
        Optional<R> answer = Optional.empty();
        do {
            Optional<String> node = choose(jobId, size, isAllowed.and(name -> !tried.contains(name)));
            if (node.isEmpty()) {
                break;
            }
            tried.add(node.get());
            answer = Optional.of(offer.to(node.get()));
            if (isAccepted.test(answer.get())) {
                break;
            }
            cancel(jobId);
        } while (tried.size() < MAX_ATTEMPTS && deservesNext.test(answer.get(), tried.size()));
        return answer;
    }

    /** Chooses the node with the lowest load per speed. Silent nodes and nodes with too little memory come last. */
    private synchronized Optional<String> choose(String jobId, JobSize size, Predicate<String> isAllowed) {
        long now = clock.nanos();
        assignments.values().removeIf(assignment -> now - assignment.atNanos > COUNTED_NANOS);
        Optional<String> planned = Optional.ofNullable(preferences.remove(jobId))
                .filter(preference -> now - preference.atNanos <= PREFERRED_NANOS)
                .map(Preference::node);
        Optional<String> best = candidates.get().stream()
                .filter(node -> isAllowed.test(node.name()))
                .min(Comparator.comparing(Candidate::isSilent)
                        .thenComparing(node ->
                                node.reading().memoryAvailableBytes() < size.bytes() + assigned(node, JobSize::bytes))
                        .thenComparing(node -> mustBeEmptied.test(node.name()))
                        .thenComparing(node -> !planned.equals(Optional.of(node.name())))
                        .thenComparingDouble(node -> (demand(node) + size.demand() + assigned(node, JobSize::demand))
                                / capacity(node.reading()))
                        .thenComparing(Candidate::name))
                .map(Candidate::name);
        best.ifPresent(node -> assignments.put(jobId, new Assignment(node, size, now)));
        return best;
    }

    private synchronized void cancel(String jobId) {
        assignments.remove(jobId);
    }

    private double demand(Candidate node) {
        return node.name().equals(idleNode) ? 0 : node.reading().demand();
    }

    private long assigned(Candidate node, ToLongFunction<JobSize> part) {
        return assignments.values().stream()
                .filter(assignment -> assignment.node.equals(node.name()))
                .map(Assignment::size)
                .mapToLong(part)
                .sum();
    }

    private static double capacity(NodeReading reading) {
        return reading.cpuCount() * (reading.speed() > 0 ? reading.speed() : 1);
    }
}
