package org.fulcrum.runtime.jobmanager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;

/** Answers the orders and questions about {@code drain --jobs}. Thread-safe. */
final class DrainRequests {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int MAX_LINE_CHARS = 400;
    private static final List<NodeNeed> UNCHECKED = List.of(NodeNeed.UNCHECKED);

    private final JobPorts ports;
    private final NodeDrain nodeDrain;
    private final SlurmJobs slurm;
    private final JobDrain drain;
    private final SwitchOffCheck check;
    private volatile List<NodeNeed> needs = UNCHECKED;

    DrainRequests(JobPorts ports, NodeDrain nodeDrain, SwitchOffCheck check, SlurmJobs slurm) {
        this.ports = ports;
        this.nodeDrain = nodeDrain;
        this.check = check;
        this.slurm = slurm;
        drain = check.drain();
    }

    void start() {
        nodeDrain.setJobNeeds(() -> needs);
        ports.observations().start(Observations.Kind.DRAIN, this::observe);
    }

    synchronized NodeAvailability order(JobDrainOrder order, String reason, String by) throws OperatorException {
        needs = UNCHECKED;
        NodeAvailability availability =
                nodeDrain.changeAvailability(NodeAvailability.Order.DRAIN, reason, by, Optional.of(order));
        drain.reset();
        slurm.forgetFailures();
        ports.observations().request(Observations.Kind.DRAIN);
        return availability;
    }

    private synchronized Optional<Duration> observe() {
        Optional<JobDrainOrder> order = drain.observe();
        if (order.isPresent()) {
            check.callers().release(order.get()::frees);
            needs = check.needs(true);
        }
        return order.map(_ -> POLL);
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
        return new JobDrainState(ports.self(), isOrdered, moveMillis, lines(all), shortened(drain.warnings()), all);
    }

    SwitchOffAnswer switchOffAnswer() {
        return SwitchOffAnswer.of(state().needDetails());
    }

    SwitchOffCheck check() {
        return check;
    }

    JobDrainPlan plan(JobDrainOrder order, List<String> rebootOrder, JobsForReboot jobs) {
        List<NodeNeed> lasting = new ArrayList<>(order.nohup() ? check.processesWithoutJob() : check.lastingNeeds());
        jobs.allocationsBesides(lasting).forEach(lasting::add);
        return new JobDrainPlan(
                ports.self(),
                drain.plan(
                        rebootOrder.isEmpty() ? order : order.keeping(jobs.downtime()),
                        JobTargets.RebootTurn.of(ports.self(), rebootOrder),
                        slurm.stored()::handleOf),
                lines(lasting),
                lasting,
                jobs.endSecondsBySubject(),
                jobs.partners());
    }

    private static List<String> lines(List<NodeNeed> all) {
        return all.stream().map(NodeNeed::describe).toList();
    }

    /** Lets the current drain treat one job as with {@code --nohup}. Returns the subject. */
    String free(String subject) throws OperatorException {
        nodeDrain.free(subject);
        ports.controller().retry(subject, JobOperation.DRAIN);
        ports.observations().request(Observations.Kind.DRAIN);
        return subject;
    }

    List<String> unmanaged(IntFunction<String> userNames) {
        return check.unmanaged(userNames);
    }
}
