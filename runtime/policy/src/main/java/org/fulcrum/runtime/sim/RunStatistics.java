package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.runtime.core.balance.Balance;
import org.fulcrum.runtime.core.balance.Cause;
import org.fulcrum.runtime.core.balance.Decision;

/** Counters of one simulation run. */
final class RunStatistics {
    private static final int MAX_LINES = 1_000;

    private final Map<Cause, Integer> causes = new EnumMap<>(Cause.class);
    private final List<String> log = new ArrayList<>();
    private int moves;
    private int refusals;
    private long decisions;
    private long decisionNanos;

    void countMove(Decision decision, double now) {
        count(decision.cause(), now, () -> Balance.describe(decision));
    }

    void countHomecoming(String process, double now) {
        count(Cause.HOME, now, () -> process + " comes home to fork");
    }

    private void count(Cause cause, double now, Supplier<String> description) {
        moves++;
        causes.merge(cause, 1, Integer::sum);
        if (log.size() < MAX_LINES) {
            log.add(String.format(Locale.ROOT, "%10.3f  %s", now, description.get()));
        }
    }

    void countRefusal() {
        refusals++;
    }

    void countDecision(long tookNanos) {
        decisions++;
        decisionNanos += tookNanos;
    }

    int moves() {
        return moves;
    }

    int refusals() {
        return refusals;
    }

    long decisions() {
        return decisions;
    }

    /** Returns the mean time of a decision in microseconds, or 0 if no times were measured. */
    double decisionMicros() {
        return decisions == 0 ? 0 : decisionNanos / 1e3 / decisions;
    }

    Map<Cause, Integer> causes() {
        return causes;
    }

    List<String> log() {
        return log;
    }
}
