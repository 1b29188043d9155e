package org.fulcrum.runtime.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Moves processes from a full node to slower nodes with idle processors. The moved process does not become faster, but
 * the remaining processes do, so the cluster does more work in total. Without these moves, processes would crowd on the
 * fast nodes until these are as slow as the slow nodes.
 *
 * <p>Only processes with the lowest priority on this node leave, and never urgent ones. Among them, overdue processes
 * leave first. Next come processes of users who exceed their fair share most. After them come processes that have
 * worked longest, because a slow period is only a small part of their run time. When the fast node has room again,
 * {@link Balance} moves the process back.
 */
final class OverflowMoves {
    private OverflowMoves() {}

    static void decide(DecisionRound round) {
        while (!round.hasMaxMoves() && isFull(round, 0) && hasIdleNode(round)) {
            Map<String, Double> excess = FairShares.excess(round.self().cores(), round.remaining());
            int lowest = round.movable().stream().mapToInt(round::rank).max().orElse(0);
            Optional<MoveCandidate> next = round.movable().stream()
                    .filter(p -> round.rank(p) == lowest && p.kind() != ProcessClass.URGENT)
                    .sorted(Comparator.comparing(ProcessView::kind)
                            .reversed()
                            .thenComparing(p -> -excess.getOrDefault(p.user(), 0.0))
                            .thenComparing(p -> -p.workedSeconds())
                            .thenComparing(ProcessView::id))
                    .flatMap(p -> bestMove(round, p).stream())
                    .findFirst();
            if (next.isEmpty()) {
                return;
            }
            round.addDecision(next.get(), Cause.LOAD, reasons(round, next.get()));
        }
    }

    /**
     * Returns whether all processors of this node would still be busy if the demand was lower by {@code fewerCores}
     * cores.
     */
    private static boolean isFull(DecisionRound round, double fewerCores) {
        return (round.self().load() - fewerCores) * (1 - round.parameters.margin())
                >= round.self().cores();
    }

    private static boolean hasIdleNode(DecisionRound round) {
        for (KnownNode to : round.candidates.all()) {
            if (isIdleFor(to.node(), 0, round.parameters)) {
                return true;
            }
        }
        return false;
    }

    private static Optional<MoveCandidate> bestMove(DecisionRound round, ProcessView process) {
        if (!isFull(round, process.cpuDemand())) {
            return Optional.empty();
        }
        return round.candidates.accepting(process, round.situation.rules(), round.parameters).stream()
                .filter(to -> isIdleFor(to.node(), process.cpuDemand(), round.parameters))
                .map(to -> round.moveCandidate(process, to))
                .filter(o -> o.isCheaper(round.parameters.hysteresis()) && o.isWorthTheTime(round.parameters.payback()))
                .min(Comparator.comparingDouble((MoveCandidate o) -> -o.paceThere())
                        .thenComparing(MoveCandidate::costThere)
                        .thenComparing(o -> o.to().node().name()));
    }

    private static boolean isIdleFor(NodeView node, double demand, Parameters parameters) {
        return node.load() * (1 + parameters.margin()) + demand <= node.cores()
                && node.memoryStall() < parameters.memoryStall();
    }

    private static List<String> reasons(DecisionRound round, MoveCandidate move) {
        return List.of(String.format(
                Locale.ROOT,
                "demand here is %.2f per core, and a CPU of %s is idle: the move makes other processes faster",
                round.self().loadPerCore(),
                move.to().node().name()));
    }
}
