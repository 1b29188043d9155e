package org.fulcrum.views.decisions;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.kit.data.AutomationText;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/** Converts the shown recommendations to rows of text. Does not use JavaFX. */
final class DecisionsModel {
    private static final double MILLIS_PER_SECOND = 1_000;
    private static final long MIN_PLANNED_BYTES = 16L << 20;

    /**
     * One recommended move, as text for one row.
     *
     * @param move the recommendation that this row shows
     * @param program shortened command line of the process
     * @param route source node and target node
     * @param cause short reason for the move
     * @param gain expected time saved, or a note that the move does not benefit the process itself
     * @param bytes amount of memory to send
     * @param reasons detailed reasons with figures
     * @param expanded whether the reasons are shown
     * @param moving whether the process is already moving or has been ordered to move
     * @param done whether the program has arrived on the target
     * @param outdated why the recommendation cannot be applied any more; else empty
     * @param refusal why the role of the user forbids the move
     */
    record Row(
            Recommendation move,
            String program,
            String route,
            String cause,
            String gain,
            String bytes,
            List<String> reasons,
            boolean expanded,
            boolean moving,
            boolean done,
            String outdated,
            Optional<String> refusal) {
        ProcessKey process() {
            return move.process();
        }

        /** Identifies the row. A row with another target is another row, and does not inherit the selection. */
        String key() {
            return move.process() + " " + route;
        }
    }

    private final SteadyRecommendations recommendations;
    private final ProgramCommands commands;
    private final Set<ProcessKey> expanded = new HashSet<>();
    private @Nullable SnapshotIndex cluster;

    DecisionsModel(SteadyRecommendations recommendations, ProgramCommands commands) {
        this.recommendations = recommendations;
        this.commands = commands;
    }

    /** Applies a new snapshot. The recommendations must have received the snapshot already. */
    void apply(SnapshotIndex latest) {
        cluster = latest;
        expanded.removeIf(key ->
                recommendations.shown().stream().noneMatch(r -> r.process().equals(key)));
    }

    /** Shows or hides the reasons of a row. */
    void toggle(ProcessKey process) {
        if (!expanded.remove(process)) {
            expanded.add(process);
        }
    }

    /** Returns one row per shown recommendation. */
    List<Row> rows() {
        return recommendations.shown().stream().map(this::row).toList();
    }

    private Row row(Recommendation r) {
        boolean done = Optional.ofNullable(cluster)
                .flatMap(latest -> latest.snapshot().process(r.process()).filter(p -> !latest.isLost(p)))
                .filter(arrived -> arrived.node().equals(r.to()))
                .isPresent();
        Optional<ProcessSnapshot> program =
                Optional.ofNullable(cluster).flatMap(latest -> latest.snapshot().process(r.process()));
        boolean moving = !done && commands.isMoving(r.process());
        return new Row(
                r,
                recommendations.program(r),
                r.from() + " → " + r.to(),
                "It " + reason(r),
                gain(r.gainSeconds()),
                // A node plans with a min size, which is far too large for a small program.
                Formats.bytes(program.map(ProcessSnapshot::residentBytes)
                        .filter(bytes -> bytes > 0 && r.bytes() == MIN_PLANNED_BYTES)
                        .orElse(r.bytes())),
                r.reasons(),
                expanded.contains(r.process()),
                moving,
                done,
                done || moving ? "" : recommendations.whyOutdated(r).orElse(""),
                program.flatMap(
                        known -> Objects.requireNonNull(cluster).access().refusalForProgramsOf(known.user())));
    }

    /** Returns the cause with the situation. A node of release 0.4 names only the cause. */
    private static String reason(Recommendation r) {
        return r.reasons().stream()
                .filter(text -> text.startsWith(r.process() + " " + r.cause() + ": "))
                .findFirst()
                .map(text -> text.substring(text.indexOf(' ') + 1))
                .orElse(r.cause());
    }

    private static String gain(double seconds) {
        return seconds < 0 ? "helps other programs" : "saves about " + Formats.millis(seconds * MILLIS_PER_SECOND);
    }

    /** Returns a sentence with the level of automation that nodes report; empty before the first snapshot. */
    String automationText() {
        if (cluster == null) {
            return "";
        }
        String effect = switch (AutomationText.commonLevel(cluster).orElse("")) {
            case "full" -> ": nodes move programs automatically.";
            case "partial" -> ": a running program moves only when a user orders the move.";
            case "manual" -> ": a program moves only when a user orders the move.";
            default -> ".";
        };
        return "Automation is " + AutomationText.of(cluster) + effect;
    }

    /** Returns the text to show when there are no recommendations. */
    String emptyText() {
        if (cluster == null) {
            return "Waiting for information about the cluster…";
        }
        return AutomationText.commonLevel(cluster).orElse("").equals("full")
                ? "No recommendations: nodes make useful moves automatically."
                : "No recommendations: no program would save 5 s or more on another node.";
    }
}
