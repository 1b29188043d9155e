package org.fulcrum.views.kit.data;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * The past and the expected turns of the nodes in a rolling reboot. Follows from the progress alone, so all consoles
 * show the same. Does not use JavaFX.
 *
 * @param spans by node; a node that is skipped or down, or that waits for a job without a time limit, has none
 * @param end empty if a node waits for a job without a known end
 * @param isMeasured whether a node is done, so that the expected times follow from this reboot
 */
public record RebootTimeline(Map<String, Span> spans, Optional<Instant> end, boolean isMeasured) {
    /** The assumed length of a turn, as in {@code fulcrum reboot --plan}. */
    private static final Duration ASSUMED_TURN = Duration.ofMinutes(5);

    /** The time in which one node is out of service. */
    public record Span(Instant from, Instant to) {}

    /** Computes the timeline at the time of a snapshot. */
    public static RebootTimeline of(RebootProgress reboot, SnapshotIndex cluster) {
        Instant now = cluster.snapshot().takenAt();
        Queue<Instant> freeTurns = new PriorityQueue<>(
                Collections.nCopies(Math.clamp(reboot.nodes().size(), 1, reboot.atOnce()), reboot.started()));
        Map<String, Span> spans = new HashMap<>();
        List<Duration> lengths = new ArrayList<>();
        for (RebootProgress.Node node : inStages(reboot, stage -> stage == RebootStage.DONE)) {
            Instant from = freeTurns.remove();
            Instant to = latest(from, node.since());
            freeTurns.add(to);
            spans.put(node.name(), new Span(from, to));
            lengths.add(Duration.between(from, to));
        }
        // A successor of the leader knows no times, and a turn may include the wait for a job.
        lengths.removeIf(Duration::isZero);
        Collections.sort(lengths);
        Duration turn = lengths.isEmpty() ? ASSUMED_TURN : lengths.get((lengths.size() - 1) / 2);
        for (RebootProgress.Node node : inStages(reboot, stage -> percentLeft(stage) > 0)) {
            if (node.stage() != RebootStage.REBOOTING && cluster.isDown(node.name())) {
                continue;
            }
            Duration left = turn.multipliedBy(percentLeft(node.stage())).dividedBy(100);
            Instant from = latest(freeTurns.remove(), node.since().plus(left).minus(turn));
            Instant to = latest(latest(now, from), node.since().plus(left));
            freeTurns.add(to);
            spans.put(node.name(), new Span(from, to));
        }
        boolean hasEnd = true;
        List<Map.Entry<String, Instant>> waiting = new ArrayList<>();
        for (RebootProgress.Node node : reboot.stop().isEmpty() ? reboot.nodes() : List.<RebootProgress.Node>of()) {
            if (cluster.isDown(node.name())) {
                continue; // the leader gives such a node up, and does not wait for its jobs
            }
            if (node.stage() == RebootStage.WAITING) {
                waiting.add(Map.entry(node.name(), now));
            } else if (node.stage() == RebootStage.BLOCKED) {
                Optional<Instant> free = endOfBlockers(cluster, node.name());
                free.ifPresent(time -> waiting.add(Map.entry(node.name(), latest(now, time))));
                hasEnd &= free.isPresent();
            }
        }
        waiting.sort(Map.Entry.comparingByValue());
        for (Map.Entry<String, Instant> node : waiting) {
            Instant from = latest(freeTurns.remove(), node.getValue());
            freeTurns.add(from.plus(turn));
            spans.put(node.getKey(), new Span(from, from.plus(turn)));
        }
        return new RebootTimeline(
                spans, hasEnd ? Optional.of(Collections.max(freeTurns)) : Optional.empty(), !lengths.isEmpty());
    }

    private static List<RebootProgress.Node> inStages(RebootProgress reboot, Predicate<RebootStage> wanted) {
        return reboot.nodes().stream()
                .filter(node -> wanted.test(node.stage()))
                .sorted(Comparator.comparing(RebootProgress.Node::since))
                .toList();
    }

    /** Returns how much of a turn remains when a stage begins; 0 for the stages outside of a turn. */
    private static int percentLeft(RebootStage stage) {
        return switch (stage) {
            case CLOSING, EMPTYING -> 100;
            case REBOOTING -> 90;
            case CHECKING, OPENING -> 10;
            case WAITING, BLOCKED, DONE, REOPENING, SKIPPED, FAILED -> 0;
        };
    }

    /** Returns when the last job that cannot leave a node reaches its time limit. */
    public static Optional<Instant> endOfBlockers(SnapshotIndex cluster, String node) {
        List<Optional<Instant>> ends =
                BlockedJob.on(cluster, node).stream().map(BlockedJob::end).toList();
        return ends.stream().anyMatch(Optional::isEmpty)
                ? Optional.empty()
                : ends.stream().flatMap(Optional::stream).max(Comparator.naturalOrder());
    }

    private static Instant latest(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** Returns one sentence about the expected end. */
    public String describeEnd(Instant now, ZoneId zone) {
        return end.map(time -> !time.isAfter(now)
                        ? "The present node takes longer than expected."
                        : "Expected end: " + Estimates.time(time, now, zone) + ", in about "
                                + Estimates.millis(
                                        (double) Duration.between(now, time).toMillis())
                                + (isMeasured ? "." : ", if a node takes " + ASSUMED_TURN.toMinutes() + " min."))
                .orElse("The end depends on a job that cannot leave.");
    }

    /** Returns the stage of a node in a few words. */
    public static String step(RebootStage stage) {
        return switch (stage) {
            case WAITING -> "waits for its turn";
            case CLOSING -> "closes";
            case EMPTYING -> "its jobs leave";
            case BLOCKED -> "a job cannot leave";
            case REBOOTING -> "reboots";
            case CHECKING -> "checks its health";
            case OPENING -> "opens";
            case DONE -> "done";
            case REOPENING -> "opens without a reboot";
            case SKIPPED -> "not rebooted";
            case FAILED -> "failed";
        };
    }
}
