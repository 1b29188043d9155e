package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.core.balance.Balance;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.Situation;

/**
 * Keeps the processes that a person or an MPI planner places out of the migrations for speed, and only out of those.
 */
final class SpeedHolds {
    private SpeedHolds() {}

    /**
     * Returns the decisions of a round. If a rank must leave for another cause, such as memory pressure, the rank that
     * its planner prefers leaves instead, provided that a node accepts that rank.
     */
    static List<Decision> decide(Situation situation, Parameters parameters, PeerEstimates estimates) {
        List<Decision> first = decide(situation, parameters, estimates::isHeldOrPlanned);
        Set<String> spared = first.isEmpty() ? Set.of() : estimates.plannedRanks.sparedAmong(situation.processes());
        if (first.stream().map(Decision::process).noneMatch(spared::contains)) {
            return first;
        }
        List<Decision> preferred = decide(without(situation, spared::contains), parameters, estimates::isHeldOrPlanned);
        return preferred.isEmpty() ? first : preferred;
    }

    /** If only held processes would move, the other processes get their turn. */
    private static List<Decision> decide(Situation situation, Parameters parameters, Predicate<String> isHeld) {
        List<Decision> all = Balance.decide(situation, parameters);
        List<Decision> allowed = all.stream()
                .filter(decision -> !isHeld.test(decision.process())
                        || !Steering.causeOf(decision).isForSpeed())
                .toList();
        return all.isEmpty() || !allowed.isEmpty() ? allowed : Balance.decide(without(situation, isHeld), parameters);
    }

    /** The processes still count in the load of the node. */
    private static Situation without(Situation situation, Predicate<String> stays) {
        List<ProcessView> free = situation.processes().stream()
                .filter(process -> !stays.test(process.id()))
                .toList();
        return new Situation(
                situation.self(),
                free,
                situation.candidates(),
                situation.movesInFlight(),
                situation.rules(),
                situation.chance());
    }
}
