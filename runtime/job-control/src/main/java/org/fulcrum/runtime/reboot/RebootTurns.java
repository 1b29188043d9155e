package org.fulcrum.runtime.reboot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.reboot.RebootStage;

/** Decides which nodes of a rolling reboot close next, within its limit. Does no I/O. */
final class RebootTurns {
    /** A blocked node keeps its turn for this time before a postponed node may take it, in milliseconds. */
    private static final long MIN_TURN_MILLIS = 30_000;

    /** A blocked node that has not got its reservation within this time closes instead, in milliseconds. */
    private static final long RESERVE_MILLIS = 30_000;

    private static final Set<RebootStage> OUT_OF_SERVICE = Set.of(
            RebootStage.CLOSING,
            RebootStage.BLOCKED,
            RebootStage.REOPENING,
            RebootStage.EMPTYING,
            RebootStage.REBOOTING,
            RebootStage.CHECKING);

    private final RebootPlan plan;
    private final List<RebootPlan.Node> nodes;
    private final Map<String, Probe> probes;
    private final long nowMillis;
    private long free;

    private RebootTurns(RebootPlan plan, Map<String, Probe> probes, long nowMillis) {
        this.plan = plan;
        this.probes = probes;
        this.nowMillis = nowMillis;
        nodes = new ArrayList<>(plan.nodes());
        free = plan.atOnce() - count(this::hasTurn);
    }

    /** Returns the nodes of a plan after the turns have been given. */
    static List<RebootPlan.Node> give(RebootPlan plan, Map<String, Probe> probes, long nowMillis) {
        RebootTurns turns = new RebootTurns(plan, probes, nowMillis);
        turns.closeNodesThatMayBecomeEmpty();
        turns.closeBlockedNodes();
        turns.takeTurnsFromBlockedNodes();
        return turns.nodes;
    }

    /**
     * Returns the nodes that reboot together with the first of some nodes, at most {@code max}. A job that hibernates
     * then pauses only once.
     */
    static List<String> groupOf(List<String> due, List<String> partnersOfFirst, long max) {
        return Stream.concat(Stream.of(due.getFirst()), due.stream().skip(1).filter(partnersOfFirst::contains))
                .limit(Math.max(1, max))
                .toList();
    }

    private boolean reports(RebootPlan.Node node, Predicate<Probe> fact) {
        return Optional.ofNullable(probes.get(node.name())).filter(fact).isPresent();
    }

    private long count(Predicate<RebootPlan.Node> matches) {
        return nodes.stream().filter(matches).count();
    }

    private boolean hasTurn(RebootPlan.Node node) {
        return opensFirst(node) || OUT_OF_SERVICE.contains(node.stage()) && !node.isPostponed();
    }

    /**
     * The stored jobs of a node resume before further jobs are stored. Without Slurm's queue, a rebooted node also
     * opens first, so that it can take the jobs of the next node.
     */
    private boolean opensFirst(RebootPlan.Node node) {
        return node.stage() == RebootStage.OPENING
                && !reports(node, Probe::staysOutOfService)
                && (plan.hibernates() || reports(node, Probe::isOutsideSlurm));
    }

    private boolean isFreed(RebootPlan.Node node) {
        return node.isPostponed() && reports(node, Probe::canBeEmptied);
    }

    private static boolean isUntried(RebootPlan.Node node) {
        return node.stage() == RebootStage.WAITING;
    }

    private static boolean isClosedAndBlocked(RebootPlan.Node node) {
        return node.stage() == RebootStage.BLOCKED && !node.isPostponed();
    }

    /** A group waits for enough free turns, and no later node passes it. A blocked node may keep its turn for hours. */
    private void closeNodesThatMayBecomeEmpty() {
        List<String> due = new ArrayList<>(Stream.concat(
                        nodes.stream().filter(this::isFreed), nodes.stream().filter(RebootTurns::isUntried))
                .map(RebootPlan.Node::name)
                .toList());
        long maxGroup = plan.hibernates() ? plan.atOnce() - count(RebootTurns::isClosedAndBlocked) : 1;
        List<String> closing = new ArrayList<>();
        while (!due.isEmpty()) {
            Probe first = probes.get(due.getFirst());
            List<String> group = groupOf(due, first == null ? List.of() : first.partners(), maxGroup);
            if (closing.size() + group.size() > free) {
                break;
            }
            closing.addAll(group);
            due.removeAll(group);
        }
        Set<String> names = Set.copyOf(closing);
        free -= change(node -> names.contains(node.name()), free, RebootStage.CLOSING);
    }

    /** A node without a reservation must close, or else new jobs could block it for ever. */
    private void closeBlockedNodes() {
        boolean areLast = count(this::isDue) == 0;
        for (int i = 0; i < nodes.size() && free > 0 && areLast; i++) {
            RebootPlan.Node node = nodes.get(i);
            Probe probe = probes.get(node.name());
            if (node.isPostponed()
                    && probe != null
                    && !probe.isSearching()
                    && !probe.isReserved()
                    && (!probe.knowsEndOfBlockers() || nowMillis - node.sinceMillis() > RESERVE_MILLIS)) {
                nodes.set(i, node.touched(probe).in(RebootStage.CLOSING, nowMillis, ""));
                free--;
            }
        }
    }

    private boolean isDue(RebootPlan.Node node) {
        return isFreed(node) || isUntried(node);
    }

    /** A leader of release 0.3 may have closed too many nodes, so {@code free} can be negative. */
    private void takeTurnsFromBlockedNodes() {
        long wanted =
                count(this::isDue) - free - count(node -> opensFirst(node) || node.stage() == RebootStage.REOPENING);
        boolean isUrgent = free < 0 || count(RebootTurns::isUntried) > 0;
        long unusedCount = change(
                node -> isClosedAndBlocked(node)
                        && reports(node, probe -> !probe.blockers().isEmpty())
                        && (isUrgent || nowMillis - node.sinceMillis() > MIN_TURN_MILLIS),
                wanted,
                RebootStage.REOPENING);
    }

    /** Puts the first matching nodes into a stage, at most {@code max}. Returns their number. */
    private long change(Predicate<RebootPlan.Node> matches, long max, RebootStage stage) {
        long count = 0;
        for (int i = 0; i < nodes.size() && count < max; i++) {
            if (matches.test(nodes.get(i))) {
                nodes.set(i, nodes.get(i).in(stage, nowMillis, "").seen(nowMillis));
                count++;
            }
        }
        return count;
    }
}
