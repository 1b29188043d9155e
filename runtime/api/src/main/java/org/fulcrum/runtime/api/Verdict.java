package org.fulcrum.runtime.api;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of preflight for a move.
 *
 * @param possible whether no finding prevents the move
 * @param reasons findings, blockers first
 * @param estimatedBytes memory to transfer, bytes
 * @param estimatedPauseMillis expected time during which the program is frozen, milliseconds
 * @param estimatedTotalMillis expected duration of the whole move, milliseconds; 0 if unknown
 */
public record Verdict(
        boolean possible,
        List<Reason> reasons,
        long estimatedBytes,
        double estimatedPauseMillis,
        double estimatedTotalMillis) {
    /** Creates a verdict without the duration of the whole move. */
    public Verdict(boolean possible, List<Reason> reasons, long estimatedBytes, double estimatedPauseMillis) {
        this(possible, reasons, estimatedBytes, estimatedPauseMillis, 0);
    }

    /** Copies the reasons. */
    public Verdict {
        reasons = List.copyOf(reasons);
    }

    /** Returns the texts of all blockers in one line for people. */
    public String blockers() {
        return reasons.stream()
                .filter(r -> r.severity() == Reason.Severity.BLOCKER)
                .map(Reason::text)
                .collect(Collectors.joining("; "));
    }

    /** Creates a verdict from findings. The move is possible when none of them is a blocker. */
    public static Verdict of(List<Reason> reasons, long estimatedBytes, double estimatedPauseMillis) {
        boolean possible = reasons.stream().noneMatch(r -> r.severity() == Reason.Severity.BLOCKER);
        List<Reason> sorted = reasons.stream()
                .sorted((a, b) -> b.severity().compareTo(a.severity()))
                .toList();
        return new Verdict(possible, sorted, estimatedBytes, estimatedPauseMillis);
    }

    /** Returns a copy with the expected duration of the whole move. */
    public Verdict withTotalMillis(double millis) {
        return new Verdict(possible, reasons, estimatedBytes, estimatedPauseMillis, millis);
    }

    /** Returns a copy with one more note. */
    public Verdict withNote(String code, String text) {
        List<Reason> all = new ArrayList<>(reasons);
        all.add(Reason.note(code, text));
        return new Verdict(possible, all, estimatedBytes, estimatedPauseMillis, estimatedTotalMillis);
    }
}
