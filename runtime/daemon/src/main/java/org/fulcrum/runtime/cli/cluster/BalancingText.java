package org.fulcrum.runtime.cli.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.cli.text.Amount;

/** The lines of {@code fulcrum decisions} about the past. */
final class BalancingText {
    private static final int MAX_DECISIONS = 20;
    private static final int COMMAND_CHARS = 30;

    private BalancingText() {}

    /** Returns the latest decisions, and then the gains that are not 0. */
    static List<String> lines(BalancingHistory history, Instant now) {
        List<String> lines = new ArrayList<>();
        for (BalancingDecision decision :
                history.decisions().stream().limit(MAX_DECISIONS).toList()) {
            lines.add("%s ago: %s (%s) from %s to %s: it %s"
                    .formatted(
                            Amount.age(Math.max(
                                    0, Duration.between(decision.time(), now).toMillis())),
                            decision.subject(),
                            PlainText.shortened(decision.command(), COMMAND_CHARS),
                            decision.from(),
                            decision.to(),
                            decision.reason()));
            lines.add("    " + decision.describeGain() + " " + decision.describeLoads());
        }
        BalancingHistory day = history.since(now.minus(Duration.ofDays(1)));
        Stream.of(Gain.values())
                .filter(gain -> history.total(gain) > 0)
                .forEach(gain -> lines.add("%s: %s in 24 h, %s in 7 days (%s)"
                        .formatted(
                                gain.title(),
                                gain.format(day.total(gain)),
                                gain.format(history.total(gain)),
                                gain.basis())));
        return lines.stream().map(PlainText::of).toList();
    }
}
