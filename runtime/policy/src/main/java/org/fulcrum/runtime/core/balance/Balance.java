package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which processes should leave a node, and to which nodes they should move. A node decides only about processes
 * that run on it. Its data about other nodes can be outdated, so the target makes the final decision
 * ({@link AdmissionRule}).
 *
 * <p>The reasons for a move are checked in a fixed order, until the max number of moves is in progress. First come
 * priority ({@link Preemption}), lack of memory ({@link MemoryRelief}) and overdue processes ({@link OverdueMoves}).
 * Then come processes that run faster elsewhere. The last reason is a full node ({@link OverflowMoves}). This class has
 * no side effects.
 */
public final class Balance {
    /** Two targets count as equally fast if the slower one reaches at least this part of the other's pace. */
    private static final double EQUAL_PACE_RATIO = 0.97;

    private final DecisionRound round;

    private Balance(DecisionRound round) {
        this.round = round;
    }

    /**
     * Returns the moves that the node should make. The list is usually empty. It is also empty if the node's own
     * measurements are invalid.
     */
    public static List<Decision> decide(Situation situation, Parameters parameters) {
        if (situation.movesInFlight() >= parameters.movesInFlight()
                || situation.processes().isEmpty()
                || !situation.self().hasValidFigures()) {
            return List.of();
        }
        DecisionRound round = new DecisionRound(situation, parameters);
        Preemption.decide(round);
        MemoryRelief.decide(round);
        OverdueMoves.decide(round);
        new Balance(round).moveToFasterNodes();
        OverflowMoves.decide(round);
        return List.copyOf(round.decisions);
    }

    /**
     * Returns whether a node can skip the decision, because no move could help. On such a node, no process waits for a
     * processor or for memory, makes system calls to its home node, or could run faster elsewhere.
     *
     * @param maxSpeed speed of the fastest known node
     * @param callsHome whether a guest of the node spends time on system calls to its home node, or must leave for
     *     processes with a higher priority
     */
    public static boolean canSkipDecision(NodeView self, double maxSpeed, boolean callsHome, Parameters parameters) {
        return self.loadPerCore() * (1 - parameters.margin()) <= 1
                && self.speed() >= maxSpeed
                && !callsHome
                && !MemoryRelief.isShort(self, parameters);
    }

    /**
     * Decides the moves of processes that run faster on another node. Urgent processes go first, then those of users
     * who exceed their fair share most, then those that gain most time.
     */
    private void moveToFasterNodes() {
        while (!round.hasMaxMoves()) {
            Optional<MoveCandidate> best = bestMove();
            if (best.isEmpty()) {
                return;
            }
            round.addDecision(best.get(), cause(best.get()), List.of());
        }
    }

    private Optional<MoveCandidate> bestMove() {
        List<ProcessView> movable = round.movable().stream()
                .filter(p -> p.kind() != ProcessClass.OVERDUE)
                .toList();
        List<KnownNode> faster = fasterNodes(movable);
        List<MoveCandidate> moves = new ArrayList<>();
        if (!faster.isEmpty()) {
            for (ProcessView process : movable) {
                usefulMove(process, faster).ifPresent(moves::add);
            }
        }
        if (moves.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Double> excess = FairShares.excess(round.self().cores(), round.remaining());
        return moves.stream()
                .min(Comparator.<MoveCandidate, ProcessClass>comparing(
                                o -> o.process().kind())
                        .thenComparing(o -> -excess.getOrDefault(o.process().user(), 0.0))
                        .thenComparing(o -> -o.netSeconds())
                        .thenComparing(o -> o.process().id()));
    }

    /**
     * Returns the nodes on which at least one of the processes could run faster. In a balanced cluster there are none,
     * and this check finds that out quickly.
     */
    private List<KnownNode> fasterNodes(List<ProcessView> movable) {
        double slowest = Double.POSITIVE_INFINITY;
        for (ProcessView process : movable) {
            slowest = Math.min(slowest, paceHere(process));
        }
        List<KnownNode> faster = new ArrayList<>();
        for (KnownNode to : round.candidates.all()) {
            if (Pace.upperLimit(to.node(), round.parameters.margin()) > slowest * MoveCandidate.MIN_IMPROVEMENT) {
                faster.add(to);
            }
        }
        return faster;
    }

    private double paceHere(ProcessView process) {
        return Pace.current(round.self(), process, -round.parameters.margin());
    }

    /**
     * Returns a useful move of the process to one of the faster nodes; empty if there is none. The pace is checked
     * first, because this check is fast and excludes most nodes.
     */
    private Optional<MoveCandidate> usefulMove(ProcessView process, List<KnownNode> faster) {
        Parameters parameters = round.parameters;
        double minPace = paceHere(process) * MoveCandidate.MIN_IMPROVEMENT;
        List<MoveCandidate> moves = new ArrayList<>();
        double fastest = 0;
        for (KnownNode to : faster) {
            if (Pace.afterMove(to.node(), process, parameters.margin())
                            > minPace * requiredImprovement(to.node(), process)
                    && Candidates.accepts(to.node(), process, round.situation.rules(), parameters)) {
                MoveCandidate move = round.moveCandidate(process, to);
                if (move.gainSeconds() > parameters.payback() * move.moveSeconds()
                        && move.isCheaper(parameters.hysteresis())) {
                    moves.add(move);
                    fastest = Math.max(fastest, move.paceThere());
                }
            }
        }
        double minFastestPace = fastest * EQUAL_PACE_RATIO;
        moves.removeIf(o -> o.paceThere() < minFastestPace);
        return pickRandom(moves, round.situation.chance());
    }

    /**
     * Returns the factor by which the pace must improve on the target. If the target has no idle processor for the
     * process, the move only distributes the load more evenly. In this case the factor is the hysteresis. With a
     * smaller factor, each short change of load would cause many moves.
     */
    private double requiredImprovement(NodeView to, ProcessView process) {
        boolean idle = to.competingLoad(process) + process.cpuDemand() <= to.cores();
        return idle ? 1 : round.parameters.hysteresis();
    }

    /**
     * Returns a random move from the cheaper half of the moves. So nodes that decide at the same time select different
     * targets.
     */
    private static Optional<MoveCandidate> pickRandom(List<MoveCandidate> moves, double chance) {
        moves.sort(Comparator.comparingDouble(MoveCandidate::costThere)
                .thenComparing(o -> o.to().node().name()));
        int half = (moves.size() + 1) / 2;
        return half == 0 ? Optional.empty() : Optional.of(moves.get(Math.min(half - 1, (int) (chance * half))));
    }

    private Cause cause(MoveCandidate move) {
        if (move.gainsMostlyByCalls()) {
            return Cause.HOME;
        }
        boolean crowded = round.self().loadPerCore() > 1;
        return crowded ? Cause.LOAD : Cause.SPEED;
    }

    /** Returns a decision as one line of text. */
    public static String describe(Decision d) {
        return String.format(
                Locale.ROOT,
                "%s moves from %s to %s: it %s; pace %.3g -> %.3g, saves %.1f s for a move of %.2f s",
                d.process(),
                d.from(),
                d.to(),
                d.cause().phrase(),
                d.paceHere(),
                d.paceThere(),
                d.gainSeconds(),
                d.moveSeconds());
    }
}
