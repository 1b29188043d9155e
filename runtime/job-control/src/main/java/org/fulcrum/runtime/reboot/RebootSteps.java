package org.fulcrum.runtime.reboot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.RebootRequest;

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

    /** A node that is silent at its turn lets the others go first after this time, in milliseconds. */
    private static final long SILENT_MILLIS = 15_000;

    /** A node that is silent for this time outside of its reboot counts as dead, in milliseconds. */
    static final long DEAD_MILLIS = 90_000;

    /** After a stop, the reboot waits this long for a silent node or a stored job, in milliseconds. */
    private static final long STOP_MILLIS = 20_000;

    private static final int MAX_WARNINGS = 100;
    private static final int MAX_DETAIL_CHARS = 400;
    /** The orders that the leader can give a node. */
    enum Kind {
        DRAIN,
        /** Closes the node, and lets its jobs stay. */
        CLOSE,
        /** Keeps Slurm from starting jobs that would end after the node's blockers. */
        RESERVE,
        /** Lets the jobs start elsewhere that keep their room on a failed node. */
        RELEASE,
        RESTART,
        CHECK,
        /** Gives the node its former availability. */
        RESTORE
    }

    /** An order, with its node before and after its success. */
    record Order(RebootPlan.Node node, Kind kind, RebootPlan.Node next) {}

    /** The plan, which must be stored before the orders are sent. */
    record Turn(RebootPlan plan, List<Order> orders) {}

    private final RebootPlan plan;
    private final Map<String, Probe> probes;
    private final long nowMillis;
    private final Duration timeout;
    private final List<Order> orders = new ArrayList<>();
    private final List<String> warnings;
    private long freeReboots;

    private RebootSteps(RebootPlan plan, Map<String, Probe> probes, long nowMillis, Duration timeout) {
        this.plan = plan;
        this.probes = probes;
        this.nowMillis = nowMillis;
        this.timeout = timeout;
        warnings = new ArrayList<>(plan.warnings());
        freeReboots = plan.atOnce()
                - Stream.of(RebootStage.CLOSING, RebootStage.EMPTYING, RebootStage.REBOOTING, RebootStage.CHECKING)
                        .mapToLong(plan::count)
                        .sum();
    }

    /** Returns the nodes whose state {@link #next} needs. The next nodes that wait must name their partners. */
    static Map<String, RebootRequest.Question> toProbe(RebootPlan plan) {
        Map<String, RebootRequest.Question> questions = new LinkedHashMap<>();
        long waiting = plan.hibernates() && plan.atOnce() > 1 ? plan.atOnce() : 0;
        for (RebootPlan.Node node : plan.nodes()) {
            if (node.stage() == RebootStage.WAITING
                    ? waiting-- > 0
                    : !node.stage().isFinal()) {
                questions.put(
                        node.name(),
                        switch (node.stage()) {
                            case CLOSING, BLOCKED ->
                                plan.hibernates()
                                        ? RebootRequest.Question.BLOCKERS_OF_STORING
                                        : RebootRequest.Question.BLOCKERS_OF_MOVING;
                            case OPENING ->
                                node.isReopened() ? RebootRequest.Question.STORED_JOBS : RebootRequest.Question.NONE;
                            default -> RebootRequest.Question.NONE;
                        });
            }
        }
        return questions;
    }

    /** Returns the next turn. A node without a probe has not answered. */
    static Turn next(RebootPlan plan, Map<String, Probe> probes, long nowMillis, Duration timeout) {
        return new RebootSteps(plan, probes, nowMillis, timeout).decide();
    }

    private Turn decide() {
        List<RebootPlan.Node> nodes = plan.nodes().stream()
                .map(node -> Optional.ofNullable(probes.get(node.name()))
                        .map(probe -> advance(node.seen(nowMillis), probe))
                        .orElseGet(() -> whileSilent(node)))
                .toList();
        RebootPlan next = plan.with(nodes, warnings);
        next = causeToStop(next).map(next::stopped).orElse(next);
        RebootPlan decided = next.with(
                next.stop().isEmpty()
                        ? RebootTurns.give(next, probes, nowMillis)
                        : nodes.stream().map(this::skippedIfUntouched).toList(),
                warnings);
        // The order for a node that has just got or lost its turn is outdated.
        Set<RebootPlan.Node> unchanged = Set.copyOf(decided.nodes());
        orders.removeIf(order -> !unchanged.contains(order.node));
        orders.sort(Comparator.comparing(order -> order.kind != Kind.CLOSE));
        return new Turn(decided, orders);
    }

    /** A dead node stops nothing, unless the drains seem to kill the nodes. */
    private static Optional<String> causeToStop(RebootPlan plan) {
        List<RebootPlan.Node> failed = plan.nodes().stream()
                .filter(node -> node.stage() == RebootStage.FAILED && (!node.isDead() || node.isTouched()))
                .toList();
        return failed.stream()
                .filter(node -> !node.isDead() || failed.size() > plan.atOnce())
                .findFirst()
                .map(node -> node.name() + " has failed");
    }

    private RebootPlan.Node skippedIfUntouched(RebootPlan.Node node) {
        return node.stage() == RebootStage.WAITING || node.isPostponed()
                ? node.in(RebootStage.SKIPPED, nowMillis, "")
                : node;
    }

    private RebootPlan.Node whileSilent(RebootPlan.Node node) {
        if (node.stage() == RebootStage.WAITING || node.stage().isFinal()) {
            return node;
        }
        if (node.stage() == RebootStage.REBOOTING) {
            return isLate(node.sinceMillis())
                    ? failed(node, "has not returned within " + timeout.toSeconds() + " s")
                    : node.with("");
        }
        long silentMillis = nowMillis - node.seenMillis();
        if (node.stage() == RebootStage.CLOSING
                && !node.isTouched()
                && (silentMillis > SILENT_MILLIS || !plan.stop().isEmpty())) {
            return node.postponed(nowMillis, "does not answer");
        }
        // An untouched node may still return while the others reboot.
        boolean isAwaited = node.isPostponed() && plan.count(RebootStage.WAITING) > 0;
        if (isAwaited
                || silentMillis <= Math.min(timeout.toMillis(), plan.stop().isEmpty() ? DEAD_MILLIS : STOP_MILLIS)) {
            return node.with("does not answer");
        }
        RebootPlan.Node dead = node.dead(
                nowMillis,
                "has not answered for " + silentMillis / 1000 + " s"
                        + (node.isTouched() && !node.isReopened() ? ", and stays drained" : ""));
        return node.isTouched() ? order(dead, Kind.RELEASE, dead) : dead;
    }

    private boolean isLate(long sinceMillis) {
        return nowMillis - sinceMillis > timeout.toMillis();
    }

    private RebootPlan.Node failed(RebootPlan.Node node, String cause) {
        RebootPlan.Node failed = node.in(RebootStage.FAILED, nowMillis, PlainText.shortened(cause, MAX_DETAIL_CHARS));
        return order(failed, Kind.RELEASE, failed);
    }

    private RebootPlan.Node advance(RebootPlan.Node node, Probe probe) {
        return switch (node.stage()) {
            case CLOSING -> close(node, probe);
            case EMPTYING, BLOCKED -> node.isPostponed() ? stayOpen(node, probe) : empty(node, probe);
            case REBOOTING -> reboot(node, probe);
            case CHECKING -> check(node, probe);
            case OPENING -> node.isReopened() ? awaitJobs(node, probe) : open(node, probe);
            case REOPENING -> order(node, Kind.RESTORE, node.postponed(nowMillis, ""));
            case WAITING, DONE, SKIPPED, FAILED -> node;
        };
    }

    private RebootPlan.Node order(RebootPlan.Node node, Kind kind, RebootPlan.Node next) {
        orders.add(new Order(node, kind, next));
        return node;
    }

    private RebootPlan.Node order(RebootPlan.Node node, Kind kind, RebootStage next) {
        return order(node, kind, node.stage() == next ? node : node.in(next, nowMillis, ""));
    }

    /** The nodes of one job all close before the first of them drains, so that the job leaves all of them at once. */
    private RebootPlan.Node close(RebootPlan.Node node, Probe probe) {
        if (isLate(node.sinceMillis())) {
            return failed(node, "has not begun its drain: " + node.detail());
        }
        List<Probe> closingPartners = probe.partners().stream()
                .flatMap(name -> plan.node(name).stream())
                .filter(partner -> partner.stage() == RebootStage.CLOSING)
                .flatMap(partner -> Optional.ofNullable(probes.get(partner.name())).stream())
                .toList();
        if (probe.isSearching() || closingPartners.stream().anyMatch(Probe::isSearching)) {
            return node.with("checks whether its jobs can leave");
        }
        if (!probe.blockers().isEmpty()) {
            return node.isTouched()
                    ? order(node, Kind.CLOSE, RebootStage.BLOCKED)
                    : node.postponed(nowMillis, describePostponed(probe));
        }
        RebootPlan.Node touched = node.touched(probe);
        if (!closingPartners.isEmpty()) {
            orders.add(new Order(touched, Kind.CLOSE, touched));
        }
        return order(touched, Kind.DRAIN, RebootStage.EMPTYING);
    }

    private RebootPlan.Node stayOpen(RebootPlan.Node node, Probe probe) {
        RebootPlan.Node described = node.with(describePostponed(probe));
        if (probe.isReserved()) {
            return described.in(RebootStage.BLOCKED, nowMillis, described.detail());
        }
        return probe.knowsEndOfBlockers() && plan.stop().isEmpty()
                ? order(described, Kind.RESERVE, described)
                : described;
    }

    private static String describePostponed(Probe probe) {
        return (probe.isReserved() ? "takes only jobs that end before its turn" : "stays open until its turn")
                + (probe.blockers().isEmpty() ? "" : "; " + describe(probe.blockers(), probe.until()));
    }

    private RebootPlan.Node open(RebootPlan.Node node, Probe probe) {
        boolean hasFollower = !probe.isOutsideSlurm()
                && !plan.hibernates()
                && plan.count(RebootStage.CLOSING) + plan.count(RebootStage.EMPTYING) > 0;
        long headStartMillis = plan.count(RebootStage.CLOSING) > 0 ? MAX_HEAD_START_MILLIS : HEAD_START_MILLIS;
        return hasFollower && nowMillis - node.sinceMillis() < headStartMillis
                ? node
                : order(node, Kind.RESTORE, node.reopened(nowMillis));
    }

    /** If the jobs cannot resume on a node that is back, its new software may be the cause. So the reboot stops. */
    private RebootPlan.Node awaitJobs(RebootPlan.Node node, Probe probe) {
        Probe.StoredJobs stored = probe.storedJobs();
        if (stored == null || stored.isKnown() && stored.jobs().isEmpty()) {
            return node.in(RebootStage.DONE, nowMillis, "");
        }
        String text = stored.isKnown() ? describe(stored.jobs()) : "the checkpoint directory does not answer";
        boolean hasTime = plan.stop().isEmpty()
                ? !stored.canReturn() || !isLate(node.sinceMillis())
                : nowMillis - node.sinceMillis() <= STOP_MILLIS;
        if (stored.jobs().stream().anyMatch(NodeNeed::underWay)) {
            return node.in(RebootStage.OPENING, nowMillis, "waits for its stored jobs; " + text);
        }
        return hasTime
                ? node.with("waits for its stored jobs; " + text)
                : failed(node, "has rebooted, but a job is still stored; " + text);
    }

    private RebootPlan.Node empty(RebootPlan.Node node, Probe probe) {
        List<NodeNeed> needs = probe.emptying().needs();
        if (!probe.emptying().isOrdered()) {
            return failed(node, "another order has replaced its drain");
        }
        if (!probe.boot().equals(node.boot())) {
            return node.in(RebootStage.CHECKING, nowMillis, "");
        }
        // A job may become a blocker during the drain. The other jobs then return, and the node stays useful.
        boolean hasLateBlocker = node.stage() == RebootStage.BLOCKED
                && !probe.holdsJobs()
                && !probe.blockers().isEmpty()
                && probe.knowsEndOfBlockers();
        if (hasLateBlocker
                || causeToStop(plan).isPresent()
                || !plan.stop().isEmpty() && node.stage() == RebootStage.BLOCKED) {
            return node.in(RebootStage.REOPENING, nowMillis, "");
        }
        if (node.stage() == RebootStage.BLOCKED && probe.canBeEmptied() && probe.holdsJobs()) {
            return order(node, Kind.DRAIN, RebootStage.EMPTYING);
        }
        if (needs.isEmpty() && node.stage() == RebootStage.BLOCKED) {
            // A leader of release 0.3 may have closed too many nodes.
            return freeReboots-- > 0
                    ? node.in(RebootStage.EMPTYING, nowMillis, "")
                    : node.with("is empty, and waits for its turn");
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

    private static NodeNeed firstOf(List<NodeNeed> needs) {
        return needs.stream().min(Comparator.comparing(NodeNeed::underWay)).orElseThrow();
    }

    private static String describe(List<NodeNeed> needs, String until) {
        NodeNeed first = firstOf(needs);
        String end = first.underWay() || first.subject().isEmpty()
                ? ""
                : until.isEmpty() ? "waits for the job's end; " : "waits until " + until + " at the latest; ";
        return end + describe(needs);
    }

    private static String describe(List<NodeNeed> needs) {
        return PlainText.shortened(firstOf(needs).describe(), MAX_DETAIL_CHARS)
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
