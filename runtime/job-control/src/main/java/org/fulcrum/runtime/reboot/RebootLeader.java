package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.work.NodeClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the rolling reboot that this node leads. One thread calls {@link #run}. */
final class RebootLeader {
    private static final Logger LOG = LoggerFactory.getLogger(RebootLeader.class);
    private static final Duration POLL = Duration.ofMillis(500);

    /** Time in which the other nodes appear after this runtime has started. */
    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RebootRequests requests;
    private final PlanStore store;
    private final RebootPlan first;
    private final Supplier<Duration> timeout;
    private final NodeClock clock;
    private final long startNanos;
    private final Set<String> informed = new HashSet<>();

    /** The nodes that have not yet reported what a former leader has done to them. */
    private final Set<String> unreconciled = new HashSet<>();

    private List<?> essenceAtStandbys = List.of();
    private OptionalLong quorumLostNanos = OptionalLong.empty();
    private volatile boolean isStopped;

    RebootLeader(RebootRequests requests, PlanStore store, RebootPlan first, Supplier<Duration> timeout) {
        this.requests = requests;
        this.store = store;
        this.first = first;
        this.timeout = timeout;
        clock = requests.site().clock();
        startNanos = clock.nanos();
        if (first.term() > 0) {
            first.nodes().forEach(node -> unreconciled.add(node.name()));
        }
    }

    /** Leaves the rest to the next runtime. */
    void stop() {
        isStopped = true;
    }

    /** Returns whether a plan has the order and the term of this leader. */
    boolean leads(RebootPlan plan) {
        return first.isSameAs(plan)
                && plan.term() == first.term()
                && plan.leader().equals(first.leader());
    }

    /** Returns when the plan has ended, or another plan or leader has replaced it. */
    void run() {
        while (!isStopped) {
            Optional<RebootPlan> plan = store.get().filter(this::leads);
            if (plan.isEmpty()) {
                return;
            }
            try {
                if (plan.get().hasEnded()) {
                    end(plan.get());
                    return;
                }
                step(plan.get().withVersionAt(clock.epochMillis()));
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        LogEvent.REBOOT_FAILED,
                        "a step of the rolling reboot has failed, trying again: {}",
                        Failures.describe(e));
                clock.sleep(POLL.multipliedBy(10));
            }
            clock.sleep(POLL);
        }
    }

    private void end(RebootPlan plan) {
        LOG.info(
                LogEvent.REBOOT_STEP,
                "the rolling reboot has ended: {} of {} nodes are done",
                plan.count(RebootStage.DONE),
                plan.nodes().size());
        Map<String, String> unusedAnswers = requests.copy(plan, requests.nodes());
    }

    private void step(RebootPlan before) throws IOException {
        Set<String> present = requests.nodes();
        boolean isJoining = clock.nanos() - startNanos < JOIN_NANOS;
        if (isJoining
                && !before.standbys().isEmpty()
                && before.standbys().stream().noneMatch(present::contains)) {
            return; // a standby may have taken over while this node was off
        }
        informed.retainAll(present);
        if (awaitsQuorum(before, present)) {
            return;
        }
        RebootPlan plan =
                reconcile(inform(before, present.stream().filter(informed::add).toList()));
        if (!leads(plan)) {
            return;
        }
        Duration limit =
                isJoining && plan.nodes().stream().anyMatch(this::isOwnReboot) ? Duration.ofDays(1) : timeout.get();
        Map<String, RebootRequest.Question> questions = RebootSteps.toProbe(plan);
        questions.keySet().removeAll(unreconciled);
        RebootSteps.Turn turn = RebootSteps.next(
                isJoining ? withoutSilence(plan) : plan, requests.probe(questions), clock.epochMillis(), limit);
        plan = update(plan, Succession.withStandbys(turn.plan(), requests.possibleLeaders()));
        if (!essenceAtStandbys.equals(plan.essence())) {
            essenceAtStandbys = plan.essence();
            plan = inform(plan, plan.standbys());
        }
        for (RebootSteps.Order order : turn.orders()) {
            if (order.kind() == RebootSteps.Kind.RESTART && isOwnReboot(order.node())) {
                plan = inform(plan, present);
            } else if (order.kind() != RebootSteps.Kind.RELEASE) {
                plan = inform(plan, List.of(order.node().name()));
            }
            if (leads(plan)) {
                plan = update(plan, plan.with(carryOut(plan, order)));
            }
        }
    }

    /**
     * A leader that misses most nodes may be cut off, while a standby closes other nodes. If the missing nodes stay
     * away for the whole timeout, the leader continues, and finds them dead.
     */
    private boolean awaitsQuorum(RebootPlan plan, Set<String> present) {
        if (!plan.stop().isEmpty() || Succession.hasQuorum(plan, present)) {
            quorumLostNanos = OptionalLong.empty();
            return false;
        }
        if (quorumLostNanos.isEmpty()) {
            quorumLostNanos = OptionalLong.of(clock.nanos());
            LOG.warn(LogEvent.REBOOT_STEP, "the rolling reboot waits, because most of its nodes do not answer");
        }
        return clock.nanos() - quorumLostNanos.getAsLong() < timeout.get().toNanos();
    }

    /** The former leader may have continued behind a network partition, so a node counts only after its report. */
    private RebootPlan reconcile(RebootPlan plan) throws IOException {
        Map<String, Probe> probes = requests.probe(
                unreconciled.stream().collect(Collectors.toMap(name -> name, _ -> RebootRequest.Question.NONE)));
        if (probes.isEmpty() || !leads(plan)) {
            return plan;
        }
        long now = clock.epochMillis();
        List<RebootPlan.Node> nodes = plan.nodes().stream()
                .map(node -> Optional.ofNullable(probes.get(node.name()))
                        .map(Probe::entry)
                        .map(entry -> Succession.reconciled(node, entry, now).seen(now))
                        .orElse(node))
                .toList();
        RebootPlan reconciled = update(plan, plan.with(nodes, plan.warnings()));
        unreconciled.removeAll(probes.keySet());
        return reconciled;
    }

    /** No node is dead only because this daemon was down. */
    private RebootPlan withoutSilence(RebootPlan plan) {
        long now = clock.epochMillis();
        return plan.with(plan.nodes().stream().map(node -> node.seen(now)).toList(), plan.warnings());
    }

    /** Sends copies, and returns the latest plan. A node may know a cancellation, or a later leader. */
    private RebootPlan inform(RebootPlan plan, Collection<String> names) throws IOException {
        RebootPlan latest = plan;
        for (Map.Entry<String, String> answer : requests.copy(plan, names).entrySet()) {
            latest = store.merge(
                    answer.getValue().equals(ReasonMarks.SUPERSEDED)
                            ? requests.planOf(answer.getKey())
                                    .orElseThrow(() -> new IOException(answer.getKey() + " knows a later leader"))
                            : plan.stopped(answer.getValue()));
        }
        return latest.isSameAs(plan) ? latest : plan;
    }

    private boolean isOwnReboot(RebootPlan.Node node) {
        return node.name().equals(requests.site().self()) && node.stage() != RebootStage.WAITING;
    }

    /** A failed node keeps the cause of its failure. */
    private RebootPlan.Node carryOut(RebootPlan plan, RebootSteps.Order order) {
        RebootPlan.Node node = order.node();
        return requests.order(plan, order, timeout.get())
                .handle((_, failed) -> failed == null || node.stage().isFinal()
                        ? order.next()
                        : node.with(Failures.describe(
                                failed instanceof CompletionException && failed.getCause() != null
                                        ? failed.getCause()
                                        : failed)))
                .join();
    }

    private RebootPlan update(RebootPlan before, RebootPlan after) throws IOException {
        RebootPlan stored = store.merge(after);
        for (int i = 0; i < after.nodes().size(); i++) {
            RebootPlan.Node node = after.nodes().get(i);
            if (node.stage() == before.nodes().get(i).stage() || !leads(stored)) {
                continue;
            }
            if (node.stage() == RebootStage.FAILED) {
                LOG.error(
                        LogEvent.REBOOT_FAILED,
                        "the rolling reboot {} {}: {}",
                        node.isDead() ? "leaves out" : "stops at",
                        node.name(),
                        node.detail());
            } else {
                LOG.info(
                        LogEvent.REBOOT_STEP,
                        "rolling reboot: {} is {}",
                        node.name(),
                        node.stage().name().toLowerCase(Locale.ROOT));
            }
        }
        return stored.isSameAs(after) ? stored : after;
    }
}
