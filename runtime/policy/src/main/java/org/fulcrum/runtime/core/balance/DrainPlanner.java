package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.unit.ByteSize;

/**
 * Plans how a node is emptied. The largest process leaves first. Each process goes to the node where its cost is
 * lowest. This cost includes the load from earlier steps of the plan, so the processes are spread over several nodes.
 * If there are two or more processes, they do not all go to one node if a second node accepts one of them. The planner
 * has no side effects.
 */
public final class DrainPlanner {
    private final DecisionRound round;
    private final Situation situation;
    private final Map<String, Set<String>> failedTargets;
    private final Set<String> usedTargets;
    private final List<DrainSteps.StayingProcess> staying = new ArrayList<>();

    private double copySeconds;

    private DrainPlanner(
            Situation situation, Parameters parameters, Map<String, Set<String>> failedTargets, Set<String> earlier) {
        usedTargets = new HashSet<>(earlier);
        this.situation = situation;
        this.failedTargets = failedTargets;
        round = new DecisionRound(situation, parameters);
    }

    /**
     * Returns the plan for a node. The targets are the candidates of the {@link Situation}. The limits for residency
     * and for moves in progress do not apply here.
     */
    public static DrainSteps of(Situation situation, Parameters parameters) {
        return of(situation, parameters, Map.of(), Set.of());
    }

    /**
     * Returns the plan for a node after moves have failed. A process goes to such a target again only if no other node
     * accepts the process.
     *
     * @param failedTargets nodes to which a process could not move, by the id of the process
     * @param earlier the targets of the moves that this drain has already started
     */
    public static DrainSteps of(
            Situation situation, Parameters parameters, Map<String, Set<String>> failedTargets, Set<String> earlier) {
        return new DrainPlanner(situation, parameters, failedTargets, earlier).plan();
    }

    private DrainSteps plan() {
        List<ProcessView> order = situation.processes().stream()
                .sorted(Comparator.comparingLong(ProcessView::bytes).reversed().thenComparing(ProcessView::id))
                .toList();
        int remaining = order.size();
        for (ProcessView process : order) {
            planMove(process, --remaining == 0);
        }
        long bytes = round.decisions.stream().mapToLong(Decision::bytes).sum();

        // Parallel moves share one network link, so their transfers take as long as one after another. Only the fixed
        // part of each move overlaps.
        double fixedSeconds = round.decisions.size() * Pace.FIXED_MOVE_SECONDS;
        double seconds = copySeconds
                + fixedSeconds / Math.min(round.parameters.movesInFlight(), Math.max(1, round.decisions.size()));
        return new DrainSteps(situation.self().name(), round.decisions, staying, bytes, seconds);
    }

    private void planMove(ProcessView process, boolean last) {
        if (!process.isMovable()) {
            staying.add(new DrainSteps.StayingProcess(
                    process.id(), process.hasValidFigures() ? process.stayReason() : "its measurements are invalid"));
            return;
        }
        String avoided =
                last && usedTargets.size() == 1 ? usedTargets.iterator().next() : "";
        Optional<MoveCandidate> move = bestMove(process, avoided);
        if (move.isEmpty()) {
            staying.add(new DrainSteps.StayingProcess(
                    process.id(),
                    "no node that accepts it has a recent report and enough free memory for its "
                            + ByteSize.of(process.bytes())));
            return;
        }
        usedTargets.add(target(move.get()));
        copySeconds += move.get().copySeconds();
        round.addDecision(
                move.get(),
                Cause.DRAIN,
                process.home().equals(situation.self().name()) ? List.of(DEPUTY_STAYS) : List.of());
    }

    private static final String DEPUTY_STAYS =
            "this is its home node: its deputy stays here and makes its system calls";

    /** Returns the cheapest move. The node {@code avoided} comes after the others, and failed targets come last. */
    private Optional<MoveCandidate> bestMove(ProcessView process, String avoided) {
        Set<String> failed = failedTargets.getOrDefault(process.id(), Set.of());
        return round.candidates.accepting(process, situation.rules(), round.parameters).stream()
                .map(to -> round.moveCandidate(process, to))
                .min(Comparator.comparing((MoveCandidate move) -> failed.contains(target(move)))
                        .thenComparing(move -> target(move).equals(avoided))
                        .thenComparingDouble(MoveCandidate::costThere)
                        .thenComparing(DrainPlanner::target));
    }

    private static String target(MoveCandidate move) {
        return move.to().node().name();
    }
}
