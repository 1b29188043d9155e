package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets this node lead the latest rolling reboot, or stand by for its leader, as the plan says. Thread-safe. */
final class RebootRoles {
    private static final Logger LOG = LoggerFactory.getLogger(RebootRoles.class);
    private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(5);

    private final String self;
    private final NodeClock clock;
    private final Workers workers;
    private final RebootRequests requests;
    private final PlanStore store;
    private final Supplier<Duration> timeout;
    private final Runnable onEnd;
    private Optional<RebootLeader> leader = Optional.empty();
    private boolean standsBy;
    private boolean isClosed;
    private volatile long heardMillis;

    /** {@code onEnd} follows the end of a reboot that this node has led, and the answer to {@link #catchUp}. */
    RebootRoles(RebootRequests requests, PlanStore store, Supplier<Duration> timeout, Runnable onEnd) {
        this.requests = requests;
        this.store = store;
        this.timeout = timeout;
        this.onEnd = onEnd;
        self = requests.site().self();
        clock = requests.site().clock();
        workers = requests.site().workers();
    }

    /** Takes the role that the stored plan gives this node. Does not block. */
    synchronized void follow() {
        RebootPlan plan =
                store.get().filter(found -> !found.hasEnded() && !isClosed).orElse(null);
        if (plan == null) {
            return;
        }
        heardMillis = clock.millis();
        if (plan.leader().equals(self)
                && leader.filter(running -> running.leads(plan)).isEmpty()) {
            RebootLeader started = new RebootLeader(requests, store, plan, timeout);
            leader = Optional.of(started);
            workers.start("rolling reboot", () -> {
                started.run();
                onEnd.run();
                follow();
            });
        }
        if (plan.standbys().contains(self)) {
            // The leader's answer has the warnings, which a copy lacks.
            workers.schedule(Duration.ZERO, standsBy ? this::askLeader : this::standBy);
            standsBy = true;
        }
    }

    /** Asks the leader until it answers, because the reboot may have ended while this node was off. Does not block. */
    synchronized void catchUp() {
        if (!isClosed
                && store.get()
                        .filter(plan -> !plan.hasEnded() && !plan.leader().equals(self))
                        .isPresent()) {
            workers.schedule(STANDBY_INTERVAL, () -> {
                if (askLeader()) {
                    onEnd.run();
                } else {
                    catchUp();
                }
            });
        }
    }

    /** Returns true if the leader has answered. */
    private boolean askLeader() {
        try {
            Optional<RebootPlan> current = store.get().flatMap(plan -> requests.planOf(plan.leader()));
            if (current.isPresent()) {
                heardMillis = clock.millis();
                RebootPlan unusedLatest = store.merge(current.get());
            }
            return current.isPresent();
        } catch (IOException e) {
            LOG.debug("the copy of the rolling reboot stays as it is", e);
            return false;
        }
    }

    private void standBy() {
        try {
            askLeader();
            if (mustTakeOver() && collectCopies()) {
                takeOver("");
            }
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    LogEvent.REBOOT_FAILED,
                    "cannot take over the rolling reboot, trying again: {}",
                    Failures.describe(e));
        }
        synchronized (this) {
            standsBy = !isClosed
                    && store.get()
                            .filter(plan -> !plan.hasEnded() && plan.standbys().contains(self))
                            .isPresent();
            if (standsBy) {
                workers.schedule(STANDBY_INTERVAL, this::standBy);
            }
        }
    }

    private boolean mustTakeOver() {
        return store.get()
                .filter(plan -> Succession.isDue(plan, self, clock.millis() - heardMillis, requests.nodes()))
                .isPresent();
    }

    /** Gets the latest copy from other nodes. Returns false if the reboot has ended, or has a new leader. */
    boolean collectCopies() throws IOException {
        RebootPlan before = store.get().orElseThrow();
        RebootPlan latest = before;
        for (RebootPlan copy : requests.copiesOf(before)) {
            latest = store.merge(copy);
        }
        boolean hasNewLeader = !latest.isSameAs(before) || !latest.leader().equals(before.leader());
        if (hasNewLeader) {
            heardMillis = clock.millis();
        }
        return !hasNewLeader && !latest.hasEnded();
    }

    /** Makes this node the leader. {@code stop} is empty if the reboot must continue. */
    void takeOver(String stop) throws IOException {
        RebootPlan plan = store.get().orElseThrow();
        LOG.warn(LogEvent.REBOOT_STEP, "taking over the rolling reboot, because {} does not answer", plan.leader());
        RebootPlan unusedLatest = store.merge(Succession.takeOver(plan.stopped(stop), self, clock.epochMillis()));
        follow();
    }

    /** Leaves the rest to the next daemon, or to a standby. */
    synchronized void close() {
        isClosed = true;
        leader.ifPresent(RebootLeader::stop);
    }
}
