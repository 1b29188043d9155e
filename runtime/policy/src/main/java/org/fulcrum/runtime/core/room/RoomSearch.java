package org.fulcrum.runtime.core.room;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Searches the migrations for one waiting job. It clears the nodes that lack the fewest resources. Used once. */
final class RoomSearch {
    /** Max number of migrations in one plan. */
    static final int MAX_MOVES = 16;

    /** The search ends after this many nodes whose jobs fit nowhere else. */
    private static final int MAX_FAILED_NODES = 32;

    private final QueueState state;
    private final QueueState.Waiting job;
    private final long minRunSeconds;
    private final Resources[] free;
    private final BitSet chosen = new BitSet();
    private final BitSet targets = new BitSet();
    private final List<RoomPlan.Move> moves = new ArrayList<>();

    private record Shortage(int node, double share) {}

    RoomSearch(QueueState state, QueueState.Waiting job, long minRunSeconds) {
        this.state = state;
        this.job = job;
        this.minRunSeconds = minRunSeconds;
        free = state.nodes().stream().map(QueueState.Node::free).toArray(Resources[]::new);
    }

    /** Returns empty also if the job fits already. It then waits for something that no migration changes. */
    Optional<RoomPlan> plan() {
        Demand demand = job.demand();
        long freeCpus = 0;
        for (Resources resources : free) {
            freeCpus += resources.cpus();
        }
        if (freeCpus < (long) demand.nodeCount() * demand.perNode().cpus()) {
            return Optional.empty();
        }
        int missing = demand.nodeCount();
        int failures = 0;
        for (Shortage next : shortages()) {
            if (!targets.get(next.node) && clear(next.node)) {
                missing--;
            } else {
                failures++;
            }
            if (missing == 0 || failures == MAX_FAILED_NODES) {
                break;
            }
        }
        return missing > 0 || moves.isEmpty()
                ? Optional.empty()
                : Optional.of(new RoomPlan(job, chosen.stream().boxed().toList(), List.copyOf(moves)));
    }

    private List<Shortage> shortages() {
        Demand demand = job.demand();
        return IntStream.range(0, free.length)
                .filter(index ->
                        demand.fits(index, node(index).size(), node(index).size())
                                && node(index).isUnbookedUntil(state.now() + job.limitSeconds(), job))
                .mapToObj(index -> new Shortage(
                        index, shareOf(lackOn(index), demand.shareOf(node(index).size()))))
                .sorted(Comparator.comparingDouble(Shortage::share))
                .toList();
    }

    private QueueState.Node node(int index) {
        return state.nodes().get(index);
    }

    private Resources lackOn(int index) {
        Resources lack = job.demand().shareOf(node(index).size()).minus(free[index]);
        return new Resources(Math.max(0, lack.cpus()), Math.max(0, lack.mebibytes()));
    }

    /** Returns the sum of the two parts of {@code whole} that {@code part} covers: from 0 to 2. */
    private static double shareOf(Resources part, Resources whole) {
        return (double) Math.min(part.cpus(), whole.cpus()) / Math.max(1, whole.cpus())
                + (double) Math.min(part.mebibytes(), whole.mebibytes()) / Math.max(1, whole.mebibytes());
    }

    /** Moves jobs away until the waiting job fits, the most helpful first. Changes nothing if that is impossible. */
    private boolean clear(int index) {
        int firstMove = moves.size();
        Resources size = node(index).size();
        List<QueueState.Running> movable = new ArrayList<>(node(index).jobs());
        movable.removeIf(running -> !mayMove(running));
        Resources reachable = free[index];
        for (QueueState.Running running : movable) {
            reachable = reachable.plus(running.demand().shareOf(size));
        }
        chosen.set(index);
        while (!job.demand().fits(index, size, free[index])) {
            if (!job.demand().fits(index, size, reachable) || moves.size() == MAX_MOVES) {
                chosen.clear(index);
                undoMovesFrom(firstMove);
                return false;
            }
            Resources lack = lackOn(index);
            QueueState.Running next = movable.stream()
                    .max(Comparator.comparingDouble((QueueState.Running running) ->
                                    shareOf(running.demand().shareOf(size), lack))
                            .thenComparingLong(
                                    running -> -running.demand().perNode().mebibytes()))
                    .orElseThrow();
            movable.remove(next);
            int target = targetOf(next);
            if (target < 0) {
                reachable = reachable.minus(next.demand().shareOf(size));
            } else {
                add(new RoomPlan.Move(next, index, target));
            }
        }
        return true;
    }

    private boolean mayMove(QueueState.Running running) {
        return running.canMigrate()
                && running.demand().nodeCount() == 1
                && state.now() - running.start() >= (running.hasMoved() ? RoomPlanner.HOUR : minRunSeconds)
                && running.end() - state.now() >= RoomPlanner.HOUR;
    }

    /** Returns the fullest node with room, or -1. */
    private int targetOf(QueueState.Running running) {
        int best = -1;
        for (int index = 0; index < free.length; index++) {
            if (running.demand().fits(index, node(index).size(), free[index])
                    && !chosen.get(index)
                    && (best < 0 || free[index].cpus() < free[best].cpus())
                    && node(index).isUnbookedUntil(running.end(), job)) {
                best = index;
            }
        }
        return best;
    }

    private void add(RoomPlan.Move move) {
        moves.add(move);
        targets.set(move.to());
        transfer(move.job().demand(), move.from(), move.to());
    }

    private void undoMovesFrom(int first) {
        while (moves.size() > first) {
            RoomPlan.Move move = moves.removeLast();
            transfer(move.job().demand(), move.to(), move.from());
        }
        targets.clear();
        moves.forEach(move -> targets.set(move.to()));
    }

    private void transfer(Demand demand, int from, int to) {
        free[from] = free[from].plus(demand.shareOf(node(from).size()));
        free[to] = free[to].minus(demand.shareOf(node(to).size()));
    }
}
