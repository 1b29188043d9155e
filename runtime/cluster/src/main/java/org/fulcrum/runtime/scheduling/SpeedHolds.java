package org.fulcrum.runtime.scheduling;

import java.util.List;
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

    /** Returns the decisions of a round. If only held processes would move, the other processes get their turn. */
    static List<Decision> decide(Situation situation, Parameters parameters, Predicate<String> isHeld) {
        List<Decision> all = Balance.decide(situation, parameters);
        List<Decision> allowed = all.stream()
                .filter(decision -> !isHeld.test(decision.process())
                        || !Steering.causeOf(decision).isForSpeed())
                .toList();
        if (all.isEmpty() || !allowed.isEmpty()) {
            return allowed;
        }
        List<ProcessView> free = situation.processes().stream()
                .filter(process -> !isHeld.test(process.id()))
                .toList();
        return Balance.decide(
                new Situation(
                        situation.self(),
                        free,
                        situation.candidates(),
                        situation.movesInFlight(),
                        situation.rules(),
                        situation.chance()),
                parameters);
    }
}
