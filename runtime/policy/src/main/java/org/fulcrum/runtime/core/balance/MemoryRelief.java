package org.fulcrum.runtime.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Moves processes away from a node that is short of memory (paper §4.5). The first process to leave is the one whose
 * move lowers the cost most per transferred byte. Its target is the cheapest node that accepts the process and still
 * has free memory afterwards.
 */
final class MemoryRelief {
    /** Fixed cost of a move, expressed in bytes. This value prevents the node from moving a hundred tiny processes. */
    private static final double FIXED_BYTES = 16e6;

    private MemoryRelief() {}

    /** Returns whether a node is short of memory. */
    static boolean isShort(NodeView node, Parameters parameters) {
        return node.memoryUse() > parameters.memoryThreshold() || node.memoryStall() > parameters.memoryStall();
    }

    static void decide(DecisionRound round) {
        double use = round.self().memoryUse();
        double stall = round.self().memoryStall();
        boolean isShort = isShort(round.self(), round.parameters);
        while (isShort && !round.hasMaxMoves()) {
            Optional<MoveCandidate> best = bestMove(round);
            if (best.isEmpty()) {
                return;
            }
            round.addDecision(
                    best.get(),
                    Cause.MEMORY,
                    List.of(String.format(
                            Locale.ROOT,
                            "memory here is %.0f %% in use and stalls work %.0f %% of the time; the limits are %.0f %%"
                                    + " and %.0f %%",
                            100 * use,
                            100 * stall,
                            100 * round.parameters.memoryThreshold(),
                            100 * round.parameters.memoryStall())));
            // The measured stall reacts slowly. Once the remaining processes fit into memory, the stall will end, so
            // only the memory use is checked here.
            isShort = round.self().memoryUse() > round.parameters.memoryThreshold();
        }
    }

    private static Optional<MoveCandidate> bestMove(DecisionRound round) {
        return round.remaining().stream()
                .filter(p -> p.isMovable() && p.bytes() > 0)
                .flatMap(p -> cheapestMove(round, p).stream())
                .filter(o -> o.isCheaper(round.parameters.hysteresis()))
                .max(Comparator.comparingDouble(MemoryRelief::reliefPerByte)
                        .thenComparing(o -> o.process().id()));
    }

    private static Optional<MoveCandidate> cheapestMove(DecisionRound round, ProcessView process) {
        return round.candidates.accepting(process, round.situation.rules(), round.parameters).stream()
                .map(to -> round.moveCandidate(process, to))
                .min(Comparator.comparingDouble(MoveCandidate::costThere)
                        .thenComparing(o -> o.to().node().name()));
    }

    private static double reliefPerByte(MoveCandidate move) {
        return (move.costHere() - move.costThere()) / (move.process().bytes() + FIXED_BYTES);
    }
}
