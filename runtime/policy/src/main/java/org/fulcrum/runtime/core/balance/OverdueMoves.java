package org.fulcrum.runtime.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Moves overdue processes away from a crowded node that other processes need. An overdue process goes to the slowest
 * node that accepts it, if the total cost does not rise. It never moves to a faster node.
 */
final class OverdueMoves {
    private OverdueMoves() {}

    static void decide(DecisionRound round) {
        for (ProcessView process : round.movable()) {
            boolean isNeeded = round.self().loadPerCore() > 1 + round.parameters.margin()
                    && round.remaining().stream().anyMatch(p -> p.kind() != ProcessClass.OVERDUE);
            if (round.hasMaxMoves() || !isNeeded) {
                return;
            }
            if (process.kind() == ProcessClass.OVERDUE) {
                slowest(round, process).ifPresent(move -> round.addDecision(move, Cause.OVERDUE, reasons(round, move)));
            }
        }
    }

    private static Optional<MoveCandidate> slowest(DecisionRound round, ProcessView process) {
        return round.candidates.accepting(process, round.situation.rules(), round.parameters).stream()
                .filter(k -> k.node().speed() <= round.self().speed())
                .map(to -> round.moveCandidate(process, to))
                .filter(o -> o.isCheaper(1))
                .min(Comparator.<MoveCandidate>comparingDouble(
                                o -> o.to().node().speed())
                        .thenComparingDouble(MoveCandidate::costThere)
                        .thenComparing(o -> o.to().node().name()));
    }

    private static List<String> reasons(DecisionRound round, MoveCandidate move) {
        return List.of(String.format(
                Locale.ROOT,
                "demand here is %.2f per core, also from processes that are not overdue; speed %.3g here, %.3g there",
                round.self().loadPerCore(),
                round.self().speed(),
                move.to().node().speed()));
    }
}
