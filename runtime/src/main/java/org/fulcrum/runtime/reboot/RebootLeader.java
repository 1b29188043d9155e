package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the rolling reboot that this node leads. One thread calls {@link #run}. */
final class RebootLeader {
    private static final Logger LOG = LoggerFactory.getLogger(RebootLeader.class);
    private static final long POLL_NANOS = 500_000_000;

    /** Time in which the other nodes appear after this runtime has started. */
    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RebootRequests requests;
    private final PlanStore store;
    private final Supplier<Duration> timeout;
    private final long startNanos = System.nanoTime();
    private final Set<String> informed = new HashSet<>();
    private volatile boolean isStopped;

    RebootLeader(RebootRequests requests, PlanStore store, Supplier<Duration> timeout) {
        this.requests = requests;
        this.store = store;
        this.timeout = timeout;
    }

    /** Leaves the rest to the next runtime. */
    void stop() {
        isStopped = true;
    }

    /** Returns when a plan has ended, or another one has replaced it. */
    void run(RebootPlan first) {
        while (!isStopped) {
            Optional<RebootPlan> plan = store.get().filter(first::isSameAs);
            if (plan.isEmpty()) {
                return;
            }
            try {
                if (plan.get().hasEnded()) {
                    end(plan.get());
                    return;
                }
                step(plan.get());
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        LogEvent.REBOOT_FAILED,
                        "a step of the rolling reboot has failed, trying again: {}",
                        Failures.describe(e));
                LockSupport.parkNanos(10 * POLL_NANOS);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void end(RebootPlan plan) {
        LOG.info(
                LogEvent.REBOOT_STEP,
                "the rolling reboot has ended: {} of {} nodes are done",
                plan.count(RebootStage.DONE),
                plan.nodes().size());
        String unusedStop = requests.copy(plan, requests.nodes());
    }

    private void step(RebootPlan before) throws IOException {
        // Another node may have taken a cancellation while this node was off.
        List<String> strangers = requests.nodes().stream().filter(informed::add).toList();
        RebootPlan plan = store.merge(before.stopped(requests.copy(before, strangers)));
        List<String> searching = RebootSteps.toForecast(plan);
        Map<String, Probe> probes =
                new HashMap<>(requests.probe(searching, plan.hibernates() ? Probe.FOR_STORING : Probe.FOR_MOVING));
        probes.putAll(requests.probe(
                RebootSteps.toProbe(plan).stream()
                        .filter(name -> !searching.contains(name))
                        .toList(),
                ""));
        Duration limit = System.nanoTime() - startNanos < JOIN_NANOS
                        && plan.nodes().stream().anyMatch(this::isOwnReboot)
                ? Duration.ofDays(1)
                : timeout.get();
        RebootSteps.Turn turn = RebootSteps.next(plan, probes, System.currentTimeMillis(), limit);
        plan = update(plan, turn.plan());
        for (RebootSteps.Order order : turn.orders()) {
            if (order.kind() == RebootSteps.Kind.RESTART && isOwnReboot(order.node())) {
                String unusedStop = requests.copy(plan, requests.nodes());
            } else if (order.kind() != RebootSteps.Kind.RESTORE) {
                String unusedStop = requests.copy(plan, List.of(order.node().name()));
            }
            plan = update(plan, carryOut(plan, order));
        }
    }

    private boolean isOwnReboot(RebootPlan.Node node) {
        return node.name().equals(requests.membership().name()) && node.stage() != RebootStage.WAITING;
    }

    private RebootPlan carryOut(RebootPlan plan, RebootSteps.Order order) {
        RebootPlan.Node node = order.node();
        RebootPlan.Node next = requests.order(plan, order)
                .handle((_, failed) -> failed != null
                        ? node.with(Failures.describe(
                                failed instanceof CompletionException && failed.getCause() != null
                                        ? failed.getCause()
                                        : failed))
                        : node.stage() == order.next() ? node : node.in(order.next(), System.currentTimeMillis(), ""))
                .join();
        return plan.with(
                plan.nodes().stream()
                        .map(other -> other.name().equals(node.name()) ? next : other)
                        .toList(),
                plan.warnings());
    }

    private RebootPlan update(RebootPlan before, RebootPlan after) throws IOException {
        RebootPlan stored = store.merge(after);
        for (int i = 0; i < after.nodes().size(); i++) {
            RebootPlan.Node node = after.nodes().get(i);
            if (node.stage() == before.nodes().get(i).stage()) {
                continue;
            }
            if (node.stage() == RebootStage.FAILED) {
                LOG.error(LogEvent.REBOOT_FAILED, "the rolling reboot stops at {}: {}", node.name(), node.detail());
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
