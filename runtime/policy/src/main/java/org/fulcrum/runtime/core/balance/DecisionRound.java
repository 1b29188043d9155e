package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.fulcrum.runtime.api.unit.ByteSize;

/**
 * The state of one decision round of a node. Moves that were decided earlier in the round count as done. Each round
 * uses a new object.
 */
final class DecisionRound {
    final Situation situation;
    final Parameters parameters;
    final Candidates candidates;
    final MarginalCost costs;
    final List<Decision> decisions = new ArrayList<>();
    private final Map<String, ProcessView> remainingById = new LinkedHashMap<>();
    private NodeView self;

    DecisionRound(Situation situation, Parameters parameters) {
        this.situation = situation;
        this.parameters = parameters;
        candidates = new Candidates(situation.self().withUsableFigures(), situation.candidates(), parameters);
        costs = MarginalCost.forNodes(situation.self().withUsableFigures(), candidates.all());
        situation.processes().forEach(process -> remainingById.put(process.id(), process));
        self = situation.self().withUsableFigures();
    }

    NodeView self() {
        return self;
    }

    /** Returns the processes that stay on the node according to the decisions so far. */
    Collection<ProcessView> remaining() {
        return Collections.unmodifiableCollection(remainingById.values());
    }

    /**
     * Returns the processes that may be moved now. Each of them computes, may be moved automatically and has been on
     * this node for at least {@link Parameters#residencyMillis()}.
     */
    List<ProcessView> movable() {
        return remainingById.values().stream()
                .filter(p -> p.isMovable() && !p.waitsOn(self) && p.residentMillis() >= parameters.residencyMillis())
                .toList();
    }

    boolean hasMaxMoves() {
        return situation.movesInFlight() + decisions.size() >= parameters.movesInFlight();
    }

    int rank(ProcessView process) {
        return situation.rules().rank(self.site(), process.homeSite());
    }

    MoveCandidate moveCandidate(ProcessView process, KnownNode to) {
        return new MoveCandidate(
                process,
                to,
                costs.marginalHere(self, process),
                costs.marginalThere(to.node(), process),
                Pace.current(self, process, -parameters.margin()),
                Pace.afterMove(to.node(), process, parameters.margin()),
                parameters.limits());
    }

    void addDecision(MoveCandidate move, Cause cause, List<String> extraReasons) {
        ProcessView p = move.process();
        List<String> reasons = new ArrayList<>();
        // The text describes the reported loads, without the earlier decisions of this round.
        NodeView target = situation.candidates().stream()
                .map(KnownNode::node)
                .filter(node -> node.name().equals(move.to().node().name()))
                .findFirst()
                .orElseThrow();
        String facts = LoadText.of(cause, situation, p, target);
        reasons.add("%s %s: %s".formatted(p.id(), cause.phrase(), facts));
        reasons.addAll(extraReasons);
        reasons.add(String.format(
                Locale.ROOT,
                "marginal cost %.3g here, %.3g there; pace %.3g here, %.3g there; assumed error of loads %.0f %%",
                move.costHere(),
                move.costThere(),
                move.paceHere(),
                move.paceThere(),
                100 * parameters.margin()));
        reasons.add(String.format(
                Locale.ROOT,
                "it has worked for %.1f s and is assumed to work as long again: it saves %.1f s"
                        + " for a move of %.2f s (%s)",
                p.workedSeconds(),
                move.gainSeconds(),
                move.moveSeconds(),
                ByteSize.of(p.bytes())));
        reasons.add("from " + Candidates.describe(self) + " to " + Candidates.describe(move.to()));
        decisions.add(new Decision(
                p.id(),
                self.name(),
                move.to().node().name(),
                cause,
                move.costHere(),
                move.costThere(),
                move.paceHere(),
                move.paceThere(),
                move.gainSeconds(),
                move.moveSeconds(),
                p.bytes(),
                parameters.automation().movesProcesses(),
                facts,
                reasons));
        self = self.minus(p);
        remainingById.remove(p.id());
        candidates.addProcess(move.to().node().name(), p);
    }
}
