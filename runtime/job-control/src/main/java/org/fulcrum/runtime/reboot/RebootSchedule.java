package org.fulcrum.runtime.reboot;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.reboot.RebootOrder;

/**
 * The expected course of a rolling reboot, if all jobs stay as they are now. Times are in seconds from now.
 *
 * @param turns in the order of their starts, without the nodes that may wait for ever
 * @param maxStoredBytes the most memory that is in the checkpoint directory at one time
 */
public record RebootSchedule(List<Turn> turns, long maxStoredBytes) {
    /** The end of a job that has no time limit. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * One node.
     *
     * @param freeSeconds when the last job ends that cannot leave; 0 without such a job
     */
    public record Node(String name, long freeSeconds, List<Job> jobs, List<String> partners) {}

    /**
     * A job, or a part of a job, that leaves its node.
     *
     * @param id the id of the whole job
     * @param isStored whether the job waits in the checkpoint directory until its node is back
     */
    public record Job(String id, boolean isStored, long bytes, double moveSeconds, double pauseSeconds) {}

    /** The time in which some nodes are out of service together, and the pause of each of their jobs. */
    public record Turn(
            List<String> nodes, double startSeconds, double endSeconds, long storedBytes, Map<String, Double> pauses) {}

    /** Computes the schedule. {@code downSeconds} is the time that a node needs for its reboot and its check. */
    public static RebootSchedule of(RebootOrder order, List<Node> nodes, double downSeconds) {
        Map<String, Node> waiting = new LinkedHashMap<>();
        nodes.stream().filter(node -> node.freeSeconds != NEVER).forEach(node -> waiting.put(node.name, node));
        Map<String, Long> bytesByJob = nodes.stream()
                .flatMap(node -> node.jobs.stream())
                .collect(Collectors.groupingBy(Job::id, Collectors.summingLong(Job::bytes)));
        Queue<Double> freeTurns = new PriorityQueue<>();
        Stream.generate(() -> 0.0).limit(Math.min(order.atOnce(), nodes.size())).forEach(freeTurns::add);
        List<Turn> turns = new ArrayList<>();
        while (!waiting.isEmpty()) {
            double firstFree =
                    waiting.values().stream().mapToLong(Node::freeSeconds).min().orElseThrow();
            double now = Math.max(firstFree, freeTurns.element());
            List<String> due = waiting.values().stream()
                    .filter(node -> node.freeSeconds <= now)
                    .sorted(Comparator.comparing(node -> node.freeSeconds == 0))
                    .map(Node::name)
                    .toList();
            List<String> partners = Objects.requireNonNull(waiting.get(due.getFirst())).partners;
            List<Node> group = RebootTurns.groupOf(due, partners, order.hibernates() ? order.atOnce() : 1).stream()
                    .map(name -> Objects.requireNonNull(waiting.remove(name)))
                    .toList();
            double start = now;
            for (int i = 0; i < group.size(); i++) {
                start = Math.max(start, freeTurns.remove());
            }
            Turn turn = turnOf(group, start, downSeconds, bytesByJob);
            group.forEach(_ -> freeTurns.add(turn.endSeconds));
            turns.add(turn);
        }
        turns.sort(Comparator.comparingDouble(Turn::startSeconds));
        return new RebootSchedule(turns, maxStoredBytes(turns));
    }

    /** The jobs of a node share its network. A stored job resumes as slowly as it was stored. */
    private static Turn turnOf(List<Node> group, double start, double downSeconds, Map<String, Long> bytesByJob) {
        double emptying = longestSum(group, false);
        double length = emptying + downSeconds + longestSum(group, true);
        Map<String, Double> pauses = new LinkedHashMap<>();
        Map<String, Long> stored = new HashMap<>();
        for (Job job : group.stream().flatMap(node -> node.jobs.stream()).toList()) {
            pauses.merge(job.id, job.isStored ? length : job.pauseSeconds, Math::max);
            if (job.isStored) {
                stored.put(job.id, bytesByJob.getOrDefault(job.id, 0L));
            }
        }
        return new Turn(
                group.stream().map(Node::name).toList(),
                start,
                start + length,
                stored.values().stream().mapToLong(bytes -> bytes).sum(),
                pauses);
    }

    private static double longestSum(List<Node> group, boolean onlyStored) {
        return group.stream()
                .mapToDouble(node -> node.jobs.stream()
                        .filter(job -> job.isStored || !onlyStored)
                        .mapToDouble(Job::moveSeconds)
                        .sum())
                .max()
                .orElse(0);
    }

    private static long maxStoredBytes(List<Turn> turns) {
        Map<Double, Long> changes = new TreeMap<>();
        for (Turn turn : turns) {
            changes.merge(turn.startSeconds, turn.storedBytes, Long::sum);
            changes.merge(turn.endSeconds, -turn.storedBytes, Long::sum);
        }
        long bytes = 0;
        long max = 0;
        for (long change : changes.values()) {
            bytes += change;
            max = Math.max(max, bytes);
        }
        return max;
    }

    /** Returns the end of the last turn. */
    public double endSeconds() {
        return turns.stream().mapToDouble(Turn::endSeconds).max().orElse(0);
    }
}
