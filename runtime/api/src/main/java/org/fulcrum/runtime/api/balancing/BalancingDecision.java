package org.fulcrum.runtime.api.balancing;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A migration that load balancing has carried out, or the migrations of one MPI plan. The names of the components are
 * keys of the stored format, and of {@code fulcrum decisions --json}.
 *
 * @param id stays the same when the outcome is added
 * @param cause the word of a {@code MoveCause}
 * @param subject the process as {@code HOME:PID}, the job, or the number of ranks
 * @param reason the rest of a sentence about the program, as in the event of the migration
 * @param outcome empty until some seconds after the migration
 */
public record BalancingDecision(
        String id,
        Instant time,
        String cause,
        int uid,
        String command,
        String subject,
        String from,
        String to,
        String reason,
        PromisedGain promise,
        Optional<Outcome> outcome) {
    /**
     * The measurements after a migration.
     *
     * @param speedup the measured factor for the speed of the program; 0 if it could not be measured
     */
    public record Outcome(double speedup, List<NodeLoad> loads) {}

    /** Returns a copy with another command and outcome. */
    public BalancingDecision with(String otherCommand, Optional<Outcome> otherOutcome) {
        return new BalancingDecision(
                id, time, cause, uid, otherCommand, subject, from, to, reason, promise, otherOutcome);
    }

    /** Returns the promised and the measured gain, as a sentence. */
    public String describeGain() {
        String measured = outcome.map(known ->
                        known.speedup > 0 ? String.format(Locale.ROOT, "measured %.2f", known.speedup) : "not measured")
                .orElse("not measured yet");
        return String.format(Locale.ROOT, "Promised %.2f times the speed; %s.", promise.speedup(), measured);
    }

    /** Returns the loads before and after, as a sentence. A migration for memory shows the use of memory instead. */
    public String describeLoads() {
        boolean isOfMemory = cause.equals("memory");
        Function<NodeLoad, String> figure = load -> isOfMemory
                ? Math.round(100 * load.memoryUse()) + " %"
                : String.format(Locale.ROOT, "%.1f", load.demand());
        return promise.loads().stream()
                .map(before -> before.node() + " " + figure.apply(before)
                        + outcome.stream()
                                .flatMap(known -> known.loads.stream())
                                .filter(after -> after.node().equals(before.node()))
                                .findFirst()
                                .map(after -> " → " + figure.apply(after))
                                .orElse(""))
                .collect(Collectors.joining(", ", isOfMemory ? "Memory in use: " : "CPUs wanted: ", "."));
    }
}
