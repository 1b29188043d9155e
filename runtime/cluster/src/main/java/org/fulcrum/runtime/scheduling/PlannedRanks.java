package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.core.balance.ProcessView;

/** The MPI ranks on this node that the planner of their job places. Thread-safe. */
final class PlannedRanks {
    /** Time for which a rank belongs to its planner without a further confirmation, in milliseconds. */
    private static final long CONFIRMED_MILLIS = 10_000;

    private final LongSupplier clockMillis;
    private final Map<String, Rank> ranks = new ConcurrentHashMap<>();

    private record Rank(String process, MpiJobId job, double leavingCost, long untilMillis) {}

    PlannedRanks(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Stores the answer of a planner for one of its ranks. */
    void set(String process, MpiJobId job, RankOwnership answer) {
        long now = clockMillis.getAsLong();
        ranks.values().removeIf(rank -> rank.untilMillis <= now || rank.process.equals(process) && !answer.isPlanned());
        if (answer.isPlanned()) {
            double cost = answer.leavingCosts().getOrDefault(process, Double.POSITIVE_INFINITY);
            ranks.put(process, new Rank(process, job, cost, now + CONFIRMED_MILLIS));
        }
    }

    private Optional<Rank> find(String process) {
        return Optional.ofNullable(ranks.get(process)).filter(rank -> rank.untilMillis > clockMillis.getAsLong());
    }

    boolean contains(String process) {
        return find(process).isPresent();
    }

    /** Returns those processes that stay because another rank of their job can leave at a lower cost. */
    Set<String> sparedAmong(List<ProcessView> processes) {
        List<Rank> movable = processes.stream()
                .filter(ProcessView::isMovable)
                .flatMap(process -> find(process.id()).stream())
                .toList();
        Map<MpiJobId, Double> lowest =
                movable.stream().collect(Collectors.toMap(Rank::job, Rank::leavingCost, Math::min));
        return movable.stream()
                .filter(rank -> rank.leavingCost > lowest.getOrDefault(rank.job, rank.leavingCost))
                .map(Rank::process)
                .collect(Collectors.toSet());
    }
}
