package org.fulcrum.runtime.node.jobs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.node.reboot.Emptying;
import org.fulcrum.runtime.node.requeue.SlurmJobs;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link JobDrain} while its order stands, and reports the progress. Thread-safe. */
final class JobDrainLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobDrainLoop.class);
    private static final long POLL_NANOS = 500_000_000;
    private static final int MAX_LINE_CHARS = 400;
    private static final List<NodeNeed> UNCHECKED = List.of(NodeNeed.UNCHECKED);

    private final String self;
    private final NodeDrain nodeDrain;
    private final SlurmJobs slurm;
    private final JobDrain drain;
    private final SwitchOffCheck check;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = Thread.ofPlatform().daemon().name("job drain").unstarted(this::run);
    private volatile List<NodeNeed> needs = UNCHECKED;
    private volatile boolean closed;

    JobDrainLoop(String self, NodeDrain nodeDrain, JobMover mover, Engine engine, CallerTies callers, SlurmJobs slurm) {
        this.slurm = slurm;
        this.self = self;
        this.nodeDrain = nodeDrain;
        drain = new JobDrain(mover, this::startMove, () -> System.nanoTime() / 1_000_000);
        check = new SwitchOffCheck(mover.registry(), mover.moves(), drain, engine, callers, slurm.needs());
    }

    void start() {
        nodeDrain.setJobNeeds(() -> needs);
        thread.start();
    }

    private void startMove(Runnable move) {
        Thread.ofPlatform().daemon().name("job move").start(() -> {
            move.run();
            wakeUps.release();
        });
    }

    synchronized NodeAvailability order(JobDrainOrder order, String reason, String by) throws OperatorException {
        needs = UNCHECKED;
        NodeAvailability availability =
                nodeDrain.changeAvailability(NodeAvailability.Order.DRAIN, reason, by, Optional.of(order));
        drain.reset();
        slurm.forgetFailures();
        wakeUps.release();
        return availability;
    }

    private void run() {
        while (!closed) {
            try {
                step();
            } catch (RuntimeException | Error failed) {
                LOG.error(LogEvent.INTERNAL_ERROR, "checking the drain of the jobs failed, trying again", failed);
            }
            try {
                if (wakeUps.tryAcquire(
                        nodeDrain.jobOrder().isPresent() ? POLL_NANOS : Long.MAX_VALUE, TimeUnit.NANOSECONDS)) {
                    wakeUps.drainPermits();
                }
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private synchronized void step() {
        nodeDrain
                .jobOrder()
                .ifPresentOrElse(
                        order -> {
                            drain.startMoves(order, nodeDrain.availability().orderedBy());
                            check.callers().release(order::frees);
                            needs = check.needs(true);
                        },
                        drain::forgetOrder);
    }

    private static List<String> shortened(List<String> lines) {
        return lines.stream()
                .map(line -> PlainText.shortened(line, MAX_LINE_CHARS))
                .toList();
    }

    /** Returns the progress. Checks the node again unless a job is moving, so an empty list is never outdated. */
    JobDrainState state() {
        List<NodeNeed> latest = needs;
        boolean isOrdered = nodeDrain.jobOrder().isPresent();
        long moveMillis = drain.longestMoveMillis();
        List<NodeNeed> all = new ArrayList<>(check.guests(nodeDrain.availability()));
        all.addAll(moveMillis > 0 && !latest.isEmpty() && !latest.equals(UNCHECKED) ? latest : check.needs(isOrdered));
        return new JobDrainState(self, isOrdered, moveMillis, lines(all), shortened(drain.warnings()), all);
    }

    /** Returns what a reboot must know about the drain. */
    Emptying switchOffNeeds(IntFunction<String> userNames) {
        JobDrainState state = state();
        List<String> unmanaged = state.ordered() && state.needs().isEmpty() ? unmanaged(userNames) : List.of();
        return new Emptying(
                state.ordered(),
                state.needDetails(),
                Stream.concat(
                                state.warnings().stream(),
                                unmanaged.stream().map(line -> "Fulcrum does not manage " + line))
                        .toList());
    }

    /** Returns some of the needs that a drain would not end; none if the node could be emptied. May take seconds. */
    List<NodeNeed> blockers(boolean hibernates) throws IOException {
        List<NodeNeed> found = check.lastingNeeds().stream()
                .filter(need -> !need.underWay() && !need.subject().isEmpty())
                .toList();
        if (found.isEmpty()) {
            found = slurm.needs().allocationsWithoutScript(check.registry().running());
        }
        return found.isEmpty() ? drain.firstStayingJob(hibernates).stream().toList() : found;
    }

    SwitchOffAnswer switchOffAnswer() {
        return SwitchOffAnswer.of(state().needDetails());
    }

    JobDrainPlan plan(JobDrainOrder order, List<String> rebootOrder) {
        List<NodeNeed> lasting = order.nohup() ? check.processesWithoutJob() : check.lastingNeeds();
        return new JobDrainPlan(
                self, drain.plan(order, JobTargets.RebootTurn.of(self, rebootOrder)), lines(lasting), lasting);
    }

    private static List<String> lines(List<NodeNeed> all) {
        return all.stream().map(NodeNeed::describe).toList();
    }

    /** Lets the current drain treat one job as with {@code --nohup}. Returns the subject. */
    String free(String subject) throws OperatorException {
        nodeDrain.free(subject);
        drain.retrySoon(subject);
        wakeUps.release();
        return subject;
    }

    List<String> unmanaged(IntFunction<String> userNames) {
        return check.unmanaged(userNames);
    }

    @Override
    public void close() {
        closed = true;
        wakeUps.release();
    }
}
