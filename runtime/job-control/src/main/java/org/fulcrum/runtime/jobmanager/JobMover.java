package org.fulcrum.runtime.jobmanager;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Reservation;

/**
 * Moves jobs of this node to a named node or to the best node. Thread-safe.
 *
 * @param transports returns what examines and moves a job
 * @param listener receives the end of each order
 */
record JobMover(
        JobPorts ports,
        Function<Job, JobTransport> transports,
        JobTargets targets,
        JobMoveTimes times,
        Consumer<EndedOrder> listener) {
    static final String BEST = "best";

    private static final Reason NO_NODE = Reason.blocker(
            "no-node",
            "no other node of this site accepts jobs of release " + NodeRelease.CURRENT.number()
                    + " now; see `fulcrum nodes`");
    private static final Set<String> TARGET_CODES =
            Set.of("job-refused", "job-target", "job-local-file", "unreachable");

    /** An order to move a job. {@code to} is a node, {@link #BEST} or {@link Job#STORAGE}. */
    record Order(Job job, String to, JobMoves.Options options, String askedBy, Origin origin, String reason) {}

    /** The sources of orders. A node repeats a failed order, unless a person has given it. */
    enum Origin {
        PERSON,
        DRAIN,
        AUTOMATIC
    }

    /** The end of an order. {@code outcome} is one of {@link JobEvents#OUTCOMES}. */
    record EndedOrder(Order order, String target, String outcome, String text, Optional<MoveResult> result) {}

    /** The verdict for a target; the target is empty if there is none. */
    record Preview(String target, Verdict verdict) {}

    /** Returns the first of the best nodes that would accept a job, or else the last refusal. */
    Preview explainBest(Job job, JobMoves.Options options, JobTargets choice) {
        JobSize size = sizeOf(job);
        JobTransport transport = transports.apply(job);
        try {
            return choice.<Preview>search(
                            job.id(),
                            size,
                            transport.possibleHomes(job),
                            node -> new Preview(node, transport.explain(job, Optional.of(node), options)),
                            preview -> preview.verdict.possible(),
                            (preview, _) -> dependOnTarget(preview.verdict.reasons()))
                    .orElse(new Preview("", Verdict.of(List.of(NO_NODE), size.bytes(), 0)));
        } catch (OperatorException none) {
            return new Preview("", Verdict.of(List.of(blocker(none)), size.bytes(), 0));
        }
    }

    private JobSize sizeOf(Job job) {
        return Objects.requireNonNull(ports.jobs().sizes(List.of(job)).get(job));
    }

    private static Reason blocker(OperatorException obstacle) {
        return Reason.blocker(obstacle.code(), Failures.describe(obstacle));
    }

    /** Moves a job. The result of a successful move has the warnings of the examination. */
    MoveResult move(Order order) throws OperatorException {
        // A job loses nothing if the balance may not move it, so such a refusal is no event.
        return move(order, result -> !(order.options.isOfBalance() && result instanceof MoveResult.Refused));
    }

    /** Stores a job without the order of a person. Does not wait; the events show a failure. */
    void evict(Job job, MoveCause cause, String reason) {
        ports.controller().submit(job.id(), JobOperation.EVICTION, () -> {
            try {
                MoveResult unusedResult = move(new Order(
                        job,
                        Job.STORAGE,
                        new JobMoves.Options(false, false, MoveTiming.DEFAULT, cause),
                        ports.self(),
                        Origin.AUTOMATIC,
                        reason));
                return StepResult.DONE;
            } catch (OperatorException e) {
                return new StepResult.Failed(Failures.describe(e), false);
            }
        });
    }

    /** Moves a job to the best node. If no node has room, stores the job; then the refusal is no event. */
    MoveResult moveOrStore(Order order) throws OperatorException {
        Predicate<MoveResult> lacksRoom =
                result -> result instanceof MoveResult.Refused(List<Reason> reasons) && lacksRoom(reasons);
        MoveResult result = move(order, lacksRoom.negate());
        return lacksRoom.test(result)
                ? move(new Order(
                        order.job,
                        Job.STORAGE,
                        order.options,
                        order.askedBy,
                        order.origin,
                        order.reason + ", and no other node has room"))
                : result;
    }

    private MoveResult move(Order order, Predicate<MoveResult> endsOrder) throws OperatorException {
        if (!ports.controller().claimOrder(order.job)) {
            return new MoveResult.Refused(List.of(Reason.blocker(
                    Jobs.BUSY_CODE, "job " + order.job.label() + " is already moving; try again later")));
        }
        List<String> tried = new ArrayList<>();
        try {
            MoveResult result = order.to.equals(BEST) ? moveToBest(order, tried) : moveTo(order.to, order);
            if (endsOrder.test(result)) {
                listener.accept(new EndedOrder(
                        order,
                        tried.isEmpty() ? order.to : tried.getLast(),
                        JobEvents.outcome(result),
                        result.describe(),
                        Optional.of(result)));
            }
            return result;
        } catch (OperatorException failed) {
            listener.accept(new EndedOrder(
                    order,
                    tried.isEmpty() ? order.to : tried.getLast(),
                    failed.code().equals("in-doubt") ? "in_doubt" : "refused",
                    Failures.describe(failed),
                    Optional.empty()));
            throw failed;
        } finally {
            ports.controller().release(order.job.id(), JobOperation.ORDER);
        }
    }

    private MoveResult moveTo(String node, Order order) throws OperatorException {
        Set<Reason> warnings = new CopyOnWriteArraySet<>();
        long startNanos = ports.clock().nanos();
        MoveResult result = transports.apply(order.job).move(order.job, node, order.options, warnings::add);
        if (result instanceof MoveResult.Moved moved) {
            times.add(
                    order.job,
                    moved.cost(),
                    TimeUnit.NANOSECONDS.toMillis(ports.clock().nanos() - startNanos));
        }
        return result.withWarnings(List.copyOf(warnings));
    }

    private MoveResult moveToBest(Order order, List<String> tried) throws OperatorException {
        JobSize size = sizeOf(order.job);
        Predicate<String> possible;
        try {
            possible = transports.apply(order.job).possibleHomes(order.job);
        } catch (OperatorException none) {
            return new MoveResult.Refused(List.of(blocker(none)));
        }
        JobTargets.Offer<MoveResult> offer = node -> {
            tried.add(node);
            return moveTo(node, order);
        };
        return targets.search(
                        order.job.id(),
                        size,
                        possible,
                        offer,
                        MoveResult::succeeded,
                        (result, attempts) -> deservesNextTarget(order.job, result, attempts))
                .orElse(new MoveResult.Refused(List.of(NO_NODE)));
    }

    /**
     * A rollback for an unknown cause gets only one more target, because each attempt freezes the job. The same holds
     * for each rollback of a job of Slurm, which costs two requeues.
     */
    private boolean deservesNextTarget(Job job, MoveResult result, int attempts) {
        return switch (result) {
            case MoveResult.Refused refused -> dependOnTarget(refused.reasons());
            case MoveResult.RolledBack back ->
                attempts == 1 && !back.isCancelled()
                        || transports.apply(job).rollsBackCheaply() && dependOnTarget(List.of(back.reason()));
            default -> false;
        };
    }

    /**
     * Returns whether a job that these reasons keep from other nodes might be stored instead. Storing avoids most
     * obstacles of Slurm.
     */
    static boolean lacksRoom(List<Reason> reasons) {
        return dependOnTarget(reasons.stream()
                .filter(reason -> !reason.equals(NO_NODE) && !Obstacle.SLURM.causes(reason))
                .toList());
    }

    static boolean dependOnTarget(List<Reason> reasons) {
        return reasons.stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                .allMatch(reason -> TARGET_CODES.contains(reason.code())
                        || Stream.of(Finding.values())
                                .anyMatch(finding -> finding.code().equals(reason.code())
                                        && !Reservation.dependsOnlyOnProcess(reason)));
    }

    /** Returns whether the cause of a failure usually ends within moments. */
    static boolean isTemporary(MoveResult result) {
        List<Reason> reasons = switch (result) {
            case MoveResult.Refused refused -> refused.reasons();
            case MoveResult.RolledBack back -> List.of(back.reason());
            default -> List.of();
        };
        return reasons.stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                .allMatch(reason -> isPassing(reason) || reason.equals(NO_NODE));
    }

    /** Returns whether a finding only says that the job is moving, or is in a short-lived state. */
    static boolean isPassing(Reason reason) {
        return reason.code().equals(Jobs.BUSY_CODE) || reason.code().equals("not-now");
    }
}
