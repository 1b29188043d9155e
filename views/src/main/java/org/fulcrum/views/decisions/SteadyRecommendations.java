package org.fulcrum.views.decisions;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/**
 * The recommendations that one window shows. Nodes recommend again every second, which is too fast for a reader. So
 * each recommendation stays unchanged for at least 10 s, and nothing changes under the pointer. Does not use JavaFX.
 */
public final class SteadyRecommendations {
    /** Min time for which a recommendation is shown unchanged, in milliseconds. */
    static final long MIN_SHOWN_MILLIS = 10_000;

    /** Recommendations with a smaller gain are hidden, in seconds. */
    private static final double MIN_GAIN_SECONDS = 5;

    /** A target counts as busier when its programs want this many more processors than before. */
    private static final double BUSIER_BY_PROCESSORS = 0.5;

    private static final int COMMAND_CHARACTERS = 48;

    private static final Comparator<Recommendation> BY_NODE_AND_PROCESS = Comparator.comparing(
                    Recommendation::from, NameOrder.INSTANCE)
            .thenComparing(r -> r.process().home(), NameOrder.INSTANCE)
            .thenComparing(r -> r.process().pid());

    /** A shown recommendation, with the command and the demand on the target at the time when it appeared. */
    private record Entry(Recommendation recommendation, long sinceMillis, String command, double targetDemand) {}

    private final LongSupplier clockMillis;
    private final Map<ProcessKey, Entry> entries = new HashMap<>();
    private final Map<ProcessKey, Recommendation> current = new HashMap<>();
    private final Map<ProcessKey, Long> lastRecommendedMillis = new HashMap<>();
    private List<Recommendation> shown = List.of();
    private @Nullable SnapshotIndex cluster;
    private boolean held;

    /** Creates an empty list that measures time with a monotonic clock. */
    public SteadyRecommendations(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Applies a new snapshot. */
    public void apply(SnapshotIndex latest) {
        cluster = latest;
        long now = clockMillis.getAsLong();
        current.clear();
        lastRecommendedMillis.values().removeIf(time -> now - time > MIN_SHOWN_MILLIS);
        for (Recommendation recommendation : latest.snapshot().recommendations()) {
            current.put(recommendation.process(), recommendation);
            lastRecommendedMillis.put(recommendation.process(), now);
        }
        if (!held) {
            refresh(latest, now);
        }
    }

    private void refresh(SnapshotIndex latest, long now) {
        boolean changed = entries.values()
                .removeIf(entry ->
                        now - entry.sinceMillis() >= MIN_SHOWN_MILLIS || isMade(latest, entry.recommendation()));
        for (Recommendation offer : current.values()) {
            boolean worthwhile = offer.gainSeconds() < 0 || offer.gainSeconds() >= MIN_GAIN_SECONDS;
            if (worthwhile
                    && !isMade(latest, offer)
                    && !entries.containsKey(offer.process())
                    && obstacle(latest, offer).isEmpty()) {
                String command = latest.snapshot()
                        .process(offer.process())
                        .map(ProcessSnapshot::command)
                        .orElse("");
                double demand =
                        latest.node(offer.to()).map(NodeSnapshot::demand).orElse(0.0);
                entries.put(offer.process(), new Entry(offer, now, command, demand));
                changed = true;
            }
        }
        if (changed) {
            shown = entries.values().stream()
                    .map(Entry::recommendation)
                    .sorted(BY_NODE_AND_PROCESS)
                    .toList();
        }
    }

    /** Returns whether the program is on the target, or on its way there. */
    private static boolean isMade(SnapshotIndex latest, Recommendation move) {
        return latest.snapshot()
                        .process(move.process())
                        .filter(program -> program.node().equals(move.to()))
                        .isPresent()
                || latest.snapshot().activities().stream()
                        .anyMatch(running -> running.result().isEmpty()
                                && running.process().equals(move.process())
                                && running.to().equals(move.to()));
    }

    /** Returns the recommendations to show, sorted by the node that the program would leave. */
    public List<Recommendation> shown() {
        return shown;
    }

    /** Freezes the list while the pointer is over the list. Changes resume with the first snapshot afterwards. */
    public void hold(boolean pointerIsOver) {
        held = pointerIsOver;
    }

    /** Returns the short command of a recommended program, also if the program has ended meanwhile. */
    public String program(Recommendation recommendation) {
        Entry entry = entries.get(recommendation.process());
        return entry == null ? "The program" : Formats.program(entry.command(), COMMAND_CHARACTERS);
    }

    /**
     * Returns why a recommendation must not be applied any more, such as {@code the program has ended}; empty if the
     * recommendation is still good.
     */
    public Optional<String> whyOutdated(Recommendation recommendation) {
        SnapshotIndex latest = cluster;
        if (latest == null) {
            return Optional.of("the console has no information about the cluster");
        }
        return obstacle(latest, recommendation).or(() -> lostBenefit(latest, recommendation));
    }

    /** Returns the id of the job that a recommendation moves as a whole. */
    Optional<String> jobOf(Recommendation move) {
        return Optional.ofNullable(cluster)
                .filter(_ -> move.isOfJob())
                .flatMap(latest -> latest.jobs().of(move.process()))
                .map(JobEntry::id);
    }

    private static Optional<String> obstacle(SnapshotIndex latest, Recommendation move) {
        ProcessSnapshot program = latest.snapshot().process(move.process()).orElse(null);
        if (latest.lostPrograms().containsKey(move.process()) && (program == null || latest.isLost(program))) {
            return Optional.of("the program is lost");
        }
        if (move.isOfJob() && latest.jobs().of(move.process()).isEmpty()) {
            return Optional.of("the job has left or ended");
        }
        if (program == null) {
            return Optional.of("the program has ended");
        }
        if (!program.node().equals(move.from())) {
            return Optional.of("the program runs on " + program.node() + " now");
        }
        if (latest.isDown(move.to())) {
            return Optional.of(move.to() + " is " + latest.downWord(move.to()));
        }
        NodeSnapshot target = latest.node(move.to()).orElse(null);
        if (target == null) {
            return Optional.of(move.to() + " is not in the cluster now");
        }
        return target.availability().isOpen() || move.to().equals(move.process().home())
                ? Optional.empty()
                : Optional.of(move.to() + " is " + target.availability().word());
    }

    private Optional<String> lostBenefit(SnapshotIndex latest, Recommendation move) {
        Recommendation offer = current.get(move.process());
        if (offer != null && offer.to().equals(move.to())) {
            return Optional.empty();
        }
        if (!lastRecommendedMillis.containsKey(move.process())) {
            return Optional.of(move.from() + " no longer recommends this move");
        }
        Entry entry = entries.get(move.process());
        return latest.node(move.to())
                .filter(target -> entry != null && target.demand() >= entry.targetDemand() + BUSIER_BY_PROCESSORS)
                .filter(target -> target.demand() + BUSIER_BY_PROCESSORS > target.cpuCount())
                .map(target -> target.name() + " has become busy");
    }
}
