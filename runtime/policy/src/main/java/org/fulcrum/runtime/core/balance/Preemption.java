package org.fulcrum.runtime.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Moves guests away from a crowded node that processes with a higher priority need (paper §2.3). Guests with the lowest
 * priority leave first; among these, overdue processes go before normal ones, and normal before urgent ones. A guest
 * moves to another node that accepts it, or else to its home node. Besides a drain, this is the only decision that may
 * increase the total cost.
 */
final class Preemption {
    private Preemption() {}

    static void decide(DecisionRound round) {
        while (!round.hasMaxMoves()) {
            Optional<ProcessView> lowest = lowestPriority(round);
            Optional<MoveCandidate> move = lowest.flatMap(p -> bestMove(round, p));
            if (move.isEmpty()) {
                return;
            }
            round.addDecision(move.get(), Cause.PRIORITY, reasons(round, lowest.get()));
        }
    }

    /**
     * Returns the process that must leave next: the one with the lowest priority. Returns empty if the node is not
     * crowded or if all processes have the same priority.
     */
    private static Optional<ProcessView> lowestPriority(DecisionRound round) {
        if (round.self().loadPerCore() <= 1 + round.parameters.margin()) {
            return Optional.empty();
        }
        int highest = round.remaining().stream().mapToInt(round::rank).min().orElse(0);
        return round.remaining().stream()
                .filter(p -> p.isMovable() && !p.waitsOn(round.self()))
                .max(Comparator.<ProcessView>comparingInt(round::rank)
                        .thenComparing(ProcessView::kind)
                        .thenComparing(
                                Comparator.comparingLong(ProcessView::bytes).reversed())
                        .thenComparing(ProcessView::id))
                .filter(p -> round.rank(p) > highest);
    }

    private static Optional<MoveCandidate> bestMove(DecisionRound round, ProcessView process) {
        Optional<KnownNode> home = round.situation.candidates().stream()
                .filter(k -> k.node().name().equals(process.home()) && Candidates.canBeTarget(k.node()))
                .map(k -> new KnownNode(
                        Candidates.withPlausibleFigures(k.node(), round.self()), k.ageMillis(), k.bytesPerSecond()))
                .findFirst();
        return round.candidates.accepting(process, round.situation.rules(), round.parameters).stream()
                .filter(k -> k.node().plus(process).loadPerCore() <= 1 + round.parameters.margin())
                .map(to -> round.moveCandidate(process, to))
                .min(Comparator.comparingDouble(MoveCandidate::costThere)
                        .thenComparing(o -> o.to().node().name()))
                .or(() -> home.map(to -> round.moveCandidate(process, to)));
    }

    private static List<String> reasons(DecisionRound round, ProcessView process) {
        return List.of(String.format(
                Locale.ROOT,
                "demand here is %.2f per core; %s belongs to site %s, which has priority %d at site %s",
                round.self().loadPerCore(),
                process.id(),
                process.homeSite(),
                round.rank(process),
                round.self().site()));
    }
}
