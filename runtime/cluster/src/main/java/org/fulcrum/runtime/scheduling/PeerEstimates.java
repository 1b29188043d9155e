package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SentProcesses;
import org.fulcrum.runtime.core.balance.Trust;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Reservation;
import org.jspecify.annotations.Nullable;

/**
 * This node's estimates about other nodes, as input for decisions. The reports of the other nodes are corrected in two
 * ways. Processes that this node has sent to them since the report are added. The load is increased if earlier reports
 * of the node were too optimistic. This class also stores which moves were refused, so that they are not tried again
 * too soon. Thread-safe.
 */
public final class PeerEstimates {
    /** Time for which a process is not sent to a node that has refused it, in milliseconds. */
    public static final long REFUSAL_MILLIS = 30_000;

    /** Time for which a process that cannot move to any node is not tried again, in milliseconds. */
    public static final long STAY_MILLIS = 60_000;

    private static final String ANY_NODE = "";
    private static final String ANY_FASTER_NODE = "any faster node";

    final PlannedRanks plannedRanks;

    private final LongSupplier clockMillis;
    private final Predicate<String> isTarget;
    private final SentProcesses sentProcesses = new SentProcesses();
    private final Trust trust = new Trust();
    private volatile Map<ProcessKey, Long> missingFileBytes = Map.of();
    private volatile Function<ProcessKey, Optional<String>> ties = _ -> Optional.empty();
    private final Throughput throughput = new Throughput();
    private final Map<PossibleMove, Refusal> refused = new HashMap<>();
    private OptionalLong lastMoveEndMillis = OptionalLong.empty();

    private record PossibleMove(String process, String node) {}

    private record Refusal(String why, long untilMillis) {}

    /**
     * Creates the estimates.
     *
     * @param clockMillis a monotonic clock, in milliseconds
     */
    public PeerEstimates(LongSupplier clockMillis) {
        this(clockMillis, node -> true);
    }

    /** Creates estimates only for the nodes whose names pass {@code isTarget}. */
    public PeerEstimates(LongSupplier clockMillis, Predicate<String> isTarget) {
        this.clockMillis = clockMillis;
        this.isTarget = isTarget;
        plannedRanks = new PlannedRanks(clockMillis);
    }

    /** Returns the estimates for all members except {@code self} and observers, which run no processes. */
    synchronized List<KnownNode> known(String self, List<MemberTable.Row<NodeReport>> rows) {
        long now = clockMillis.getAsLong();
        return rows.stream()
                .filter(row -> !row.name().equals(self) && !row.report().observer() && isTarget.test(row.name()))
                .map(row -> trust.corrected(sentProcesses.corrected(known(row), now), now))
                .toList();
    }

    private KnownNode known(MemberTable.Row<NodeReport> row) {
        return NodeViews.knownNode(row, throughput.to(row.name()));
    }

    /** Returns how fast memory travels to a node, in bytes per second. */
    synchronized double throughputTo(String node) {
        return throughput.to(node);
    }

    /** Stores how fast a finished move from this node transferred memory. */
    synchronized void addMeasurement(MoveCost cost) {
        throughput.addMeasurement(cost);
    }

    /** Returns a node with the processes added that are on their way to it. */
    synchronized NodeView withExpectedProcesses(NodeView node) {
        return sentProcesses
                .corrected(new KnownNode(node, 0, 1), clockMillis.getAsLong())
                .node();
    }

    /**
     * Stores that the move of a process to a node begins. When the move ends, the caller must call {@link #sent} or
     * {@link #notSent}.
     */
    synchronized void sending(String node, ProcessView process) {
        sentProcesses.sending(node, process, clockMillis.getAsLong());
    }

    /** Stores that a process has arrived at a node, or that the node has reserved a place for it. */
    synchronized void sent(String node, ProcessView process) {
        sentProcesses.sent(node, process, clockMillis.getAsLong());
        lastMoveEndMillis = OptionalLong.of(clockMillis.getAsLong());
    }

    /** Stores that a process was not moved. */
    synchronized void notSent(String process) {
        sentProcesses.remove(process);
        lastMoveEndMillis = OptionalLong.of(clockMillis.getAsLong());
    }

    /**
     * Returns whether the automatic moves of this node no longer distort the figures. The work of a move counts as load
     * of both nodes, and a process may count twice while it moves.
     */
    synchronized boolean areSettled() {
        long now = clockMillis.getAsLong();
        return !sentProcesses.hasMovingProcess()
                && lastMoveEndMillis.stream().allMatch(end -> now - end > Steering.AVERAGE_MILLIS);
    }

    /**
     * Stores that a process on a node runs at pace {@code observed}, while the report of the node promises
     * {@code promised}.
     */
    synchronized void addObservation(String node, double promised, double observed) {
        trust.addObservation(node, promised, observed, clockMillis.getAsLong());
    }

    /** Stores why an automatic migration has not succeeded, so that it is not tried again too soon. */
    synchronized void addFailure(String process, String node, @Nullable MoveResult result, @Nullable Throwable failed) {
        if (result instanceof MoveResult.Refused refusal) {
            Optional<Reason> ofProcess = refusal.reasons().stream()
                    .filter(Reservation::dependsOnlyOnProcess)
                    .findFirst();
            if (ofProcess.isEmpty()) {
                addRefusal(process, node, refusal);
            } else if (Finding.HELD.causes(ofProcess.get())) {
                addSpeedHold(process, refusal.describe());
            } else {
                addStayReason(process, ofProcess.get().text());
            }
        } else if (!(result instanceof MoveResult.Ended)) {
            addRefusal(process, node, failed == null ? "" : String.valueOf(failed.getMessage()));
        }
    }

    /** Returns whether an earlier failure forbids a migration that should only make a process faster. */
    boolean forbidsSpeedMove(String process, String node) {
        return refused(process, node)
                || hasSpeedHold(process)
                || stayReason(process).isPresent();
    }

    /** Stores that a node has refused a process. A refusal because of load ends as soon as newer figures are known. */
    synchronized void addRefusal(String process, String node, MoveResult.Refused refusal) {
        boolean onlyLoad = Reservation.dependsOnlyOnLoad(refusal);
        put(new PossibleMove(process, node), refusal.describe(), onlyLoad ? Steering.AVERAGE_MILLIS : REFUSAL_MILLIS);
    }

    /** Stores that the move of a process to a node has failed. */
    synchronized void addRefusal(String process, String node, String why) {
        put(new PossibleMove(process, node), why, REFUSAL_MILLIS);
    }

    /** Stores that a process cannot move to any node. */
    synchronized void addStayReason(String process, String why) {
        put(new PossibleMove(process, ANY_NODE), why, STAY_MILLIS);
    }

    /** Stores that a process must not move only to run faster. It may still move for any other cause. */
    synchronized void addSpeedHold(String process, String why) {
        put(new PossibleMove(process, ANY_FASTER_NODE), why, STAY_MILLIS);
    }

    boolean hasSpeedHold(String process) {
        return refused(process, ANY_FASTER_NODE);
    }

    /** Returns whether the rules for single processes may move a process only for other causes than its speed. */
    boolean isHeldOrPlanned(String process) {
        return hasSpeedHold(process) || plannedRanks.contains(process);
    }

    /** Stores that a process must stay for {@code millis}, unless it has another reason to stay. */
    synchronized void addShortStayReason(String process, String why, long millis) {
        if (stayReason(process).orElse(why).equals(why)) {
            put(new PossibleMove(process, ANY_NODE), why, millis);
        }
    }

    /** Replaces the sizes of the mapped files that other nodes lack, in bytes per process. */
    void setMissingFileBytes(Map<ProcessKey, Long> bytes) {
        missingFileBytes = Map.copyOf(bytes);
    }

    /** Returns the size of a process's mapped files that other nodes lack, in bytes; 0 before the first comparison. */
    long missingFileBytes(ProcessKey process) {
        return missingFileBytes.getOrDefault(process, 0L);
    }

    private void put(PossibleMove move, String why, long durationMillis) {
        long now = clockMillis.getAsLong();
        refused.values().removeIf(bar -> bar.untilMillis <= now);
        refused.put(move, new Refusal(why, now + durationMillis));
    }

    /** Sets the source of the reasons for which a process never leaves its home automatically. */
    public void setTies(Function<ProcessKey, Optional<String>> source) {
        ties = source;
    }

    /** Returns why a process never leaves its home automatically. */
    Optional<String> tie(ProcessKey process) {
        return ties.apply(process);
    }

    /** Returns why a process cannot move to any node; empty if no reason is known. */
    synchronized Optional<String> stayReason(String process) {
        return activeReason(new PossibleMove(process, ANY_NODE));
    }

    /** Returns whether a node has refused a process during the last {@link #REFUSAL_MILLIS}. */
    synchronized boolean refused(String process, String node) {
        return activeReason(new PossibleMove(process, node)).isPresent();
    }

    private Optional<String> activeReason(PossibleMove move) {
        return Optional.ofNullable(refused.get(move))
                .filter(bar -> bar.untilMillis > clockMillis.getAsLong())
                .map(Refusal::why);
    }
}
