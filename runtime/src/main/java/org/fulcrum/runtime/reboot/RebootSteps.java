package org.fulcrum.runtime.reboot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * Decides the next steps of a rolling reboot. Does no I/O. Each order can be repeated, so a new runtime simply
 * continues.
 */
final class RebootSteps {
    /** A node counts as blocked if none of its jobs has been on its way for this time, in milliseconds. */
    static final long BLOCKED_MILLIS = 10_000;

    /** A node that is done stays closed for this time, so that the jobs of the next node are first in Slurm's queue. */
    static final long HEAD_START_MILLIS = 3_000;

    /** Max time for which that head start also waits for the drain of the next node, in milliseconds. */
    private static final long MAX_HEAD_START_MILLIS = 15_000;

    /** A blocked node keeps its turn for this time before a postponed node may take it, in milliseconds. */
    private static final long MIN_TURN_MILLIS = 30_000;

    private static final int MAX_WARNINGS = 100;
    private static final int MAX_DETAIL_CHARS = 400;
    private static final Set<RebootStage> OUT_OF_SERVICE = Set.of(
            RebootStage.CLOSING,
            RebootStage.BLOCKED,
            RebootStage.REOPENING,
            RebootStage.EMPTYING,
            RebootStage.REBOOTING,
            RebootStage.CHECKING);

    /** The orders that the leader can give a node. */
    enum Kind {
        DRAIN,
        /** The drain of a blocked node. A job that was stored there might wait for as long as the blocker runs. */
        DRAIN_WITHOUT_STORING,
        RESTART,
        CHECK,
        /** Gives the node its former availability. */
        RESTORE
    }

    /** An order, and the stage of the node after it has succeeded. */
    record Order(RebootPlan.Node node, Kind kind, RebootStage next) {}

    /** The plan, which must be stored before the orders are sent. */
    record Turn(RebootPlan plan, List<Order> orders) {}

    private final RebootPlan plan;
    private final long nowMillis;
    private final Duration timeout;
    private final List<Order> orders = new ArrayList<>();
    private final List<String> warnings;
    private long freeReboots;

    private RebootSteps(RebootPlan plan, long nowMillis, Duration timeout) {
        this.plan = plan;
        this.nowMillis = nowMillis;
        this.timeout = timeout;
        warnings = new ArrayList<>(plan.warnings());
        freeReboots = plan.atOnce()
                - Stream.of(RebootStage.CLOSING, RebootStage.EMPTYING, RebootStage.REBOOTING, RebootStage.CHECKING)
                        .mapToLong(plan::count)
                        .sum();
    }

    /** Returns the nodes whose state {@link #next} needs. */
    static List<String> toProbe(RebootPlan plan) {
        return plan.nodes().stream()
                .filter(node ->
                        node.stage() != RebootStage.WAITING && !node.stage().isFinal())
                .map(RebootPlan.Node::name)
                .toList();
    }

    /** Returns those nodes of {@link #toProbe} whose probes must have a forecast. */
    static List<String> toForecast(RebootPlan plan) {
        return plan.nodes().stream()
                .filter(node -> node.stage() == RebootStage.CLOSING || node.stage() == RebootStage.BLOCKED)
                .map(RebootPlan.Node::name)
                .toList();
    }

    /** Returns the next turn. A node without a probe has not answered. */
    static Turn next(RebootPlan plan, Map<String, Probe> probes, long nowMillis, Duration timeout) {
        return new RebootSteps(plan, nowMillis, timeout).decide(probes);
    }

    private Turn decide(Map<String, Probe> probes) {
        List<RebootPlan.Node> nodes = plan.nodes().stream()
                .map(node -> Optional.ofNullable(probes.get(node.name()))
                        .map(probe -> advance(node.seen(nowMillis), probe))
                        .orElseGet(() -> whileSilent(node)))
                .collect(Collectors.toCollection(ArrayList::new));
        RebootPlan next = nodes.stream()
                .filter(node -> node.stage() == RebootStage.FAILED)
                .findFirst()
                .map(node -> plan.stopped(node.name() + " has failed"))
                .orElse(plan);
        if (next.stop().isEmpty()) {
            giveTurns(nodes, probes);
        } else {
            nodes.replaceAll(node -> node.stage() == RebootStage.WAITING || node.isPostponed()
                    ? node.in(RebootStage.SKIPPED, nowMillis, "")
                    : node);
        }
        return new Turn(next.with(nodes, warnings), orders);
    }

    /**
     * Closes further nodes, up to the limit. Nodes that may become empty go first, and also take the turns of blocked
     * nodes.
     */
    private void giveTurns(List<RebootPlan.Node> nodes, Map<String, Probe> probes) {
        BiPredicate<RebootPlan.Node, Predicate<Probe>> reports = (node, fact) ->
                Optional.ofNullable(probes.get(node.name())).filter(fact).isPresent();
        Predicate<RebootPlan.Node> isFreed = node -> node.isPostponed() && reports.test(node, Probe::canBeEmptied);
        Predicate<RebootPlan.Node> isUntried = node -> node.stage() == RebootStage.WAITING;
        // Without Slurm's queue, a rebooted node opens first, so that it can take the jobs of the next node.
        Predicate<RebootPlan.Node> opensFirst =
                node -> node.stage() == RebootStage.OPENING && reports.test(node, Probe::isOutsideSlurm);
        long free = plan.atOnce()
                - nodes.stream()
                        .filter(opensFirst.or(node -> OUT_OF_SERVICE.contains(node.stage()) && !node.isPostponed()))
                        .count();
        free -= change(nodes, isFreed, free, RebootStage.CLOSING);
        free -= change(nodes, isUntried, free, RebootStage.CLOSING);
        free -= change(nodes, node -> node.isPostponed() && probes.containsKey(node.name()), free, RebootStage.CLOSING);

        // A leader of release 0.3 may have closed too many nodes, so free can be negative.
        long wanted = nodes.stream().filter(isFreed.or(isUntried)).count()
                - free
                - nodes.stream()
                        .filter(opensFirst.or(node -> node.stage() == RebootStage.REOPENING))
                        .count();
        boolean isUrgent = free < 0 || nodes.stream().anyMatch(isUntried);
        long unusedCount = change(
                nodes,
                node -> node.stage() == RebootStage.BLOCKED
                        && !node.isPostponed()
                        && reports.test(node, probe -> !probe.blockers().isEmpty())
                        && (isUrgent || nowMillis - node.sinceMillis() > MIN_TURN_MILLIS),
                wanted,
                RebootStage.REOPENING);
    }

    /** Puts the first matching nodes into a stage, at most {@code max}. Returns their number. */
    private long change(List<RebootPlan.Node> nodes, Predicate<RebootPlan.Node> matches, long max, RebootStage stage) {
        long count = 0;
        for (int i = 0; i < nodes.size() && count < max; i++) {
            if (matches.test(nodes.get(i))) {
                nodes.set(i, nodes.get(i).in(stage, nowMillis, "").seen(nowMillis));
                count++;
            }
        }
        return count;
    }

    private RebootPlan.Node whileSilent(RebootPlan.Node node) {
        if (node.stage() == RebootStage.WAITING && !node.boot().isEmpty()) { // it has just given up its turn
            return node.postponed(nowMillis, "");
        }
        if (node.stage() == RebootStage.WAITING || node.stage().isFinal()) {
            return node;
        }
        boolean isRebooting = node.stage() == RebootStage.REBOOTING;
        if (isLate(isRebooting ? node.sinceMillis() : node.seenMillis())) {
            return failed(
                    node,
                    (isRebooting ? "has not returned" : "has not answered") + " within " + timeout.toSeconds() + " s");
        }
        return node.with(isRebooting ? "" : "does not answer");
    }

    private boolean isLate(long sinceMillis) {
        return nowMillis - sinceMillis > timeout.toMillis();
    }

    private RebootPlan.Node failed(RebootPlan.Node node, String cause) {
        return node.in(RebootStage.FAILED, nowMillis, PlainText.shortened(cause, MAX_DETAIL_CHARS));
    }

    private RebootPlan.Node advance(RebootPlan.Node node, Probe probe) {
        return switch (node.stage()) {
            case CLOSING -> close(node, probe);
            case EMPTYING, BLOCKED -> node.isPostponed() ? node.with(describePostponed(probe)) : empty(node, probe);
            case REBOOTING -> reboot(node, probe);
            case CHECKING -> check(node, probe);
            case OPENING -> {
                boolean hasFollower = !probe.isOutsideSlurm()
                        && !plan.hibernates()
                        && plan.count(RebootStage.CLOSING) + plan.count(RebootStage.EMPTYING) > 0;
                yield hasFollower
                                && nowMillis - node.sinceMillis()
                                        < (plan.count(RebootStage.CLOSING) > 0
                                                ? MAX_HEAD_START_MILLIS
                                                : HEAD_START_MILLIS)
                        ? node
                        : order(node, Kind.RESTORE, RebootStage.DONE);
            }
            case REOPENING ->
                order(node, Kind.RESTORE, plan.stop().isEmpty() ? RebootStage.WAITING : RebootStage.SKIPPED);
            case WAITING, DONE, SKIPPED, FAILED -> node;
        };
    }

    private RebootPlan.Node order(RebootPlan.Node node, Kind kind, RebootStage next) {
        orders.add(new Order(node, kind, next));
        return node;
    }

    private RebootPlan.Node close(RebootPlan.Node node, Probe probe) {
        if (isLate(node.sinceMillis())) {
            return failed(node, "has not begun its drain: " + node.detail());
        }
        if (probe.isSearching()) {
            return node.with("checks whether its jobs can leave");
        }
        boolean isBlocked = !probe.blockers().isEmpty();
        if (isBlocked
                && node.boot().isEmpty()
                && (plan.count(RebootStage.WAITING) > 0 || !plan.stop().isEmpty())) {
            return node.postponed(nowMillis, describePostponed(probe));
        }
        RebootPlan.Node known = !node.boot().isEmpty()
                ? node
                : new RebootPlan.Node(
                        node.name(),
                        node.stage(),
                        node.sinceMillis(),
                        nowMillis,
                        probe.boot(),
                        probe.availability(),
                        probe.reason(),
                        "");
        return isBlocked
                ? order(known, Kind.DRAIN_WITHOUT_STORING, RebootStage.BLOCKED)
                : order(known, Kind.DRAIN, RebootStage.EMPTYING);
    }

    private static String describePostponed(Probe probe) {
        return "stays open until its turn"
                + (probe.blockers().isEmpty() ? "" : "; " + describe(probe.blockers(), probe.until()));
    }

    private RebootPlan.Node empty(RebootPlan.Node node, Probe probe) {
        List<NodeNeed> needs = probe.emptying().needs();
        if (!probe.emptying().isOrdered()) {
            return failed(node, "another order has replaced its drain");
        }
        if (!probe.boot().equals(node.boot())) {
            return node.in(RebootStage.CHECKING, nowMillis, "");
        }
        if (plan.count(RebootStage.FAILED) > 0 || !plan.stop().isEmpty() && node.stage() == RebootStage.BLOCKED) {
            return node.in(RebootStage.REOPENING, nowMillis, "");
        }
        if (needs.isEmpty() && node.stage() == RebootStage.BLOCKED) {
            // A leader of release 0.3 may have closed too many nodes.
            return freeReboots-- > 0
                    ? node.in(RebootStage.EMPTYING, nowMillis, "")
                    : node.with("is empty, and waits for its turn");
        }
        if (node.stage() == RebootStage.BLOCKED && plan.hibernates() && probe.canBeEmptied() && !probe.storesJobs()) {
            return order(node, Kind.DRAIN, RebootStage.EMPTYING);
        }
        if (needs.isEmpty()) {
            probe.emptying().warnings().stream()
                    .map(text -> PlainText.shortened(node.name() + ": " + text, MAX_DETAIL_CHARS))
                    .filter(text -> !warnings.contains(text))
                    .limit(Math.max(0, MAX_WARNINGS - warnings.size()))
                    .toList()
                    .forEach(warnings::add);
            return order(node.in(RebootStage.REBOOTING, nowMillis, ""), Kind.RESTART, RebootStage.REBOOTING);
        }
        String text = describe(probe.blockers().isEmpty() ? needs : probe.blockers(), probe.until());
        if (node.stage() == RebootStage.EMPTYING && needs.stream().anyMatch(NodeNeed::underWay)) {
            return node.in(RebootStage.EMPTYING, nowMillis, text);
        }
        return node.stage() == RebootStage.EMPTYING && nowMillis - node.sinceMillis() > BLOCKED_MILLIS
                ? node.in(RebootStage.BLOCKED, nowMillis, text)
                : node.with(text);
    }

    private static String describe(List<NodeNeed> needs, String until) {
        NodeNeed first =
                needs.stream().min(Comparator.comparing(NodeNeed::underWay)).orElseThrow();
        String end = first.underWay() || first.subject().isEmpty()
                ? ""
                : until.isEmpty() ? "waits for the job's end; " : "waits until " + until + " at the latest; ";
        return end
                + PlainText.shortened(first.describe(), MAX_DETAIL_CHARS)
                + (needs.size() > 1 ? "; and " + (needs.size() - 1) + " more" : "");
    }

    private RebootPlan.Node reboot(RebootPlan.Node node, Probe probe) {
        if (!probe.boot().equals(node.boot())) {
            return node.in(RebootStage.CHECKING, nowMillis, "");
        }
        if (!probe.failure().isEmpty() || isLate(node.sinceMillis())) {
            return failed(
                    node,
                    probe.failure().isEmpty()
                            ? "has not rebooted within " + timeout.toSeconds() + " s"
                            : probe.failure());
        }
        if (probe.isRestarting()) {
            return node;
        }
        return probe.emptying().isOrdered() && probe.emptying().needs().isEmpty()
                ? order(node, Kind.RESTART, RebootStage.REBOOTING)
                : node.in(RebootStage.EMPTYING, nowMillis, "");
    }

    private RebootPlan.Node check(RebootPlan.Node node, Probe probe) {
        return switch (probe.check()) {
            case PASSED -> node.in(RebootStage.OPENING, nowMillis, "");
            case FAILED -> failed(node, "reboot.check " + probe.checkOutput());
            case RUNNING -> node.with("");
            case NOT_RUN -> {
                if (probe.notReady().isEmpty()) {
                    yield order(node.with(""), Kind.CHECK, RebootStage.CHECKING);
                }
                yield isLate(node.sinceMillis()) ? failed(node, probe.notReady()) : node.with(probe.notReady());
            }
        };
    }
}
