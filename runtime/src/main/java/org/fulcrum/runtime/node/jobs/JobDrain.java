package org.fulcrum.runtime.node.jobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives all jobs new homes while {@code drain --jobs} is ordered. Thread-safe. */
final class JobDrain {
    static final int MAX_IN_FLIGHT = 4;

    /**
     * Before a deadline, simultaneous moves share at most this memory. Otherwise several large jobs could all be too
     * late.
     */
    private static final long MAX_SHARED_BYTES = 256L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(JobDrain.class);
    private static final long FIRST_RETRY_MILLIS = 1_000;
    private static final long MAX_RETRY_MILLIS = 30_000;
    private static final int MAX_WARNINGS = 100;

    private record Flight(long startMillis, long bytes) {}

    private record Failure(String text, long atMillis, long pauseMillis) {}

    private final JobRegistry registry;
    private final JobMover mover;
    private final Executor threads;
    private final LongSupplier clockMillis;
    private final Map<String, Flight> flights = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final Map<String, JobSize> sizes = new HashMap<>();

    private final Set<String> warnings = new ConcurrentSkipListSet<>();
    private volatile String lastStayingJob = "";

    JobDrain(JobMover mover, Executor threads, LongSupplier clockMillis) {
        this.registry = mover.registry();
        this.mover = mover;
        this.threads = threads;
        this.clockMillis = clockMillis;
    }

    /** Lets a new order try all jobs again at once. */
    synchronized void reset() {
        failures.clear();
        sizes.clear();
    }

    /** Starts the moves that are due. */
    synchronized void startMoves(JobDrainOrder order, String askedBy) {
        List<Job> jobs = registry.running();
        Set<String> ids = jobs.stream().map(Job::id).collect(Collectors.toSet());
        failures.keySet().retainAll(ids);
        sizes.keySet().retainAll(ids);
        Set<String> frozen =
                mover.moves().openMoves().stream().map(move -> move.job().id()).collect(Collectors.toSet());
        List<Job> due = sorted(
                jobs.stream()
                        .filter(job -> isDue(job) && !frozen.contains(job.id()))
                        .toList(),
                order,
                sizes);
        // Jobs whose moves fail slowly must not keep the others from their turn.
        due.sort(Comparator.comparing(job -> Optional.ofNullable(failures.get(job.id()))
                .filter(last -> last.pauseMillis > FIRST_RETRY_MILLIS)
                .isPresent()));
        for (Job job : due) {
            long bytes = Objects.requireNonNull(sizes.get(job.id())).bytes();
            long sharedBytes =
                    bytes + flights.values().stream().mapToLong(Flight::bytes).sum();
            if (flights.size() >= MAX_IN_FLIGHT
                    || (order.deadline().isPresent() && !flights.isEmpty() && sharedBytes > MAX_SHARED_BYTES)) {
                return;
            }
            flights.put(job.id(), new Flight(clockMillis.getAsLong(), bytes));
            // Each job gets the part of the remaining time that it has of the remaining memory.
            double part = (bytes + 1.0)
                    / (sizes.values().stream().mapToLong(JobSize::bytes).sum() + 1.0);
            threads.execute(() -> move(
                    order.hibernates(),
                    new JobMover.Order(
                            job,
                            JobMover.BEST,
                            options(order, job, part),
                            askedBy,
                            JobMover.Origin.DRAIN,
                            "its node is drained")));
        }
    }

    private boolean isDue(Job job) {
        if (flights.containsKey(job.id()) || waitOf(job).isPresent()) {
            return false;
        }
        Failure last = failures.get(job.id());
        return last == null || clockMillis.getAsLong() - last.atMillis >= last.pauseMillis;
    }

    /** Returns jobs in the order of their departure. Adds the missing sizes to {@code known}. */
    private List<Job> sorted(List<Job> jobs, JobDrainOrder order, Map<String, JobSize> known) {
        List<Job> unknown =
                jobs.stream().filter(job -> !known.containsKey(job.id())).toList();
        Map<String, Set<Integer>> members = registry.members(unknown);
        unknown.forEach(job -> known.put(job.id(), JobSize.of(job, members.getOrDefault(job.id(), Set.of()))));
        List<Job> sorted = new ArrayList<>(jobs);
        sorted.sort(Comparator.comparing(job -> Objects.requireNonNull(known.get(job.id())), precedence(order)));
        return sorted;
    }

    /** Without a deadline, the largest job is first, because the targets still have the most memory then. */
    static Comparator<JobSize> precedence(JobDrainOrder order) {
        return order.deadline().isPresent()
                ? Comparator.comparingDouble(JobSize::secondsPerByte).reversed()
                : Comparator.comparingLong(JobSize::bytes).reversed();
    }

    private static JobMoves.Options options(JobDrainOrder order, Job job, double partOfTime) {
        return new JobMoves.Options(
                order.frees(job.id()), false, MoveTiming.before(order.deadline(), partOfTime), MoveCause.DRAIN);
    }

    private void move(boolean hibernates, JobMover.Order order) {
        String id = order.job().id();
        try {
            MoveResult result = hibernates ? mover.moveOrStore(order) : mover.move(order);
            result.warnings().forEach(warning -> storeWarning(order.job(), warning));
            if (!result.succeeded()) {
                mover.transports().apply(order.job()).seekRoom(order.job(), result, JobMover.isTemporary(result));
                storeFailure(
                        id,
                        result.describe(),
                        JobMover.isTemporary(result) || waitOf(order.job()).isPresent());
            }
        } catch (OperatorException failed) {
            storeFailure(id, Failures.describe(failed), false);
        } catch (RuntimeException | Error failed) {
            LOG.error(LogEvent.INTERNAL_ERROR, "the move of job {} failed, trying again later", id, failed);
            storeFailure(id, Failures.describe(failed), false);
        } finally {
            flights.remove(id);
        }
    }

    /** A stream that still needs this node is a need and no warning, and {@code --nohup} frees streams on purpose. */
    private void storeWarning(Job job, Reason warning) {
        if (!Obstacle.STREAM.causes(warning)) {
            warnings.add(
                    warnings.size() < MAX_WARNINGS
                            ? "job " + job.shownId() + ": " + warning.text()
                            : "more jobs have warnings; see `fulcrum events`");
        }
    }

    /** Returns what the jobs that have left may miss at their new homes, one line each. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Forgets what belonged to an order that no longer stands. */
    void forgetOrder() {
        warnings.clear();
    }

    /** Lets the next check try a job again. */
    void retrySoon(String id) {
        failures.remove(id);
    }

    private void storeFailure(String id, String text, boolean isTemporary) {
        failures.compute(
                id,
                (_, last) -> new Failure(
                        text,
                        clockMillis.getAsLong(),
                        last == null || isTemporary
                                ? FIRST_RETRY_MILLIS
                                : Math.min(2 * last.pauseMillis, MAX_RETRY_MILLIS)));
    }

    /** Returns what a job waits for, besides its turn. */
    Optional<String> waitOf(Job job) {
        return mover.transports().apply(job).waitOf(job).map(JobWait::text);
    }

    /** Returns why the latest move of a job has failed. */
    Optional<String> obstacle(String id) {
        return Optional.ofNullable(failures.get(id)).map(Failure::text);
    }

    long longestMoveMillis() {
        return flights.values().stream()
                .mapToLong(flight -> clockMillis.getAsLong() - flight.startMillis)
                .max()
                .orElse(0);
    }

    /**
     * Returns a job that could not leave even if another node had room. Examines its last result first, so that a
     * repeated search leaves the other jobs alone.
     */
    Optional<NodeNeed> firstStayingJob(boolean hibernates) {
        String last = lastStayingJob;
        Optional<NodeNeed> staying = registry.running().stream()
                .sorted(Comparator.comparing(job -> !job.id().equals(last)))
                .flatMap(job -> lastingBlocker(job, Optional.empty())
                        .filter(_ -> !hibernates
                                || lastingBlocker(job, Optional.of(Job.STORAGE)).isPresent())
                        .filter(_ -> registry.running().contains(job))
                        .map(reason -> new NodeNeed(NodeNeed.Kind.JOB, job.id(), reason.text()).shownAs(job.shownId()))
                        .stream())
                .findFirst();
        staying.ifPresent(need -> lastStayingJob = need.subject());
        return staying;
    }

    private Optional<Reason> lastingBlocker(Job job, Optional<String> target) {
        return mover
                .transports()
                .apply(job)
                .explain(job, target, new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.ORDER))
                .reasons()
                .stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER && !JobMover.isPassing(reason))
                .findFirst();
    }

    List<JobDrainPlan.Step> plan(JobDrainOrder order, JobTargets.RebootTurn turn) {
        JobTargets choice = mover.targets().preview(turn);
        List<JobDrainPlan.Step> steps = new ArrayList<>();
        ToDoubleBiFunction<Job, Verdict> millis = mover.times().estimate();
        for (Job job : sorted(registry.running(), order, new HashMap<>())) {
            JobMover.Preview preview = mover.explainBest(job, options(order, job, 1), choice);
            Optional<Verdict> storing = Optional.of(preview.verdict())
                    .filter(refusal -> !refusal.possible() && JobMover.lacksRoom(refusal.reasons()))
                    .map(_ -> mover.transports()
                            .apply(job)
                            .explain(job, Optional.of(Job.STORAGE), options(order, job, 1)));
            if (order.hibernates() && storing.isPresent()) {
                preview = new JobMover.Preview(Job.STORAGE, storing.get());
            }
            Verdict verdict = preview.verdict();
            if (verdict.possible()) {
                mover.targets().prefer(job.id(), preview.target());
            }
            steps.add(new JobDrainPlan.Step(
                    job.id(),
                    job.shownId(),
                    Job.title(job.slurmId(), job.name()),
                    job.user(),
                    job.command(),
                    verdict.possible() ? preview.target() : null,
                    verdict.estimatedBytes(),
                    verdict.reasons(),
                    verdict.possible() ? millis.applyAsDouble(job, verdict) : verdict.estimatedTotalMillis(),
                    !verdict.possible() && storing.filter(Verdict::possible).isPresent()));
        }
        return steps;
    }
}
