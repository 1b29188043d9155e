package org.fulcrum.runtime.core.balance;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Answers questions about migrations that a node has not decided. Has no side effects. */
public final class Outlook {
    private Outlook() {}

    /** Returns the first migration that the node would decide if its memory was just above the threshold. */
    public static Optional<Decision> atMemoryThreshold(Situation now, Parameters parameters) {
        NodeView self = now.self();
        long missingBytes =
                (long) (parameters.memoryThreshold() * self.memoryTotalBytes()) + 1 - self.memoryUsedBytes();
        ProcessView growth = new ProcessView(
                "",
                self.name(),
                self.site(),
                "",
                ProcessClass.NORMAL,
                0,
                Math.max(0, missingBytes),
                0,
                0,
                0,
                "",
                false);
        DecisionRound round = new DecisionRound(
                new Situation(self.plus(growth), now.processes(), now.candidates(), 0, now.rules(), now.chance()),
                parameters);
        MemoryRelief.decide(round);
        return round.decisions.stream().findFirst();
    }

    /**
     * Returns why a crowded node has decided no migration.
     *
     * @param showsReason whether the reader may see why a process stays, which can name its files
     */
    public static String obstacle(Situation now, Parameters parameters, Predicate<ProcessView> showsReason) {
        List<ProcessView> busy = now.processes().stream()
                .filter(process -> !process.waitsOn(now.self()))
                .toList();
        List<ProcessView> movable = busy.stream().filter(ProcessView::isMovable).toList();
        if (busy.isEmpty()) {
            return "Fulcrum does not manage the busy programs";
        }
        if (movable.isEmpty()) {
            return "the busy programs must stay"
                    + busy.stream()
                            .filter(showsReason)
                            .findFirst()
                            .map(process -> "; " + process.id() + " because " + process.stayReason())
                            .orElse("");
        }
        Candidates candidates = new Candidates(now.self(), now.candidates(), parameters);
        List<KnownNode> idle = candidates.all().stream()
                .filter(known -> known.node().loadPerCore() < 0.5)
                .toList();
        if (idle.isEmpty()) {
            return "no other node has idle CPUs";
        }
        boolean isAccepted = idle.stream()
                .anyMatch(known -> movable.stream()
                        .anyMatch(process -> Candidates.accepts(known.node(), process, now.rules(), parameters)));
        if (isAccepted) {
            return "no migration would gain enough";
        }
        return movable.stream().noneMatch(ProcessView::mayLeaveSite)
                        && idle.stream()
                                .noneMatch(known ->
                                        known.node().site().equals(now.self().site()))
                ? "only other sites have idle CPUs, and the programs were started without --other-clusters"
                : "the nodes with idle CPUs lack memory, or accept no guests of this site";
    }
}
