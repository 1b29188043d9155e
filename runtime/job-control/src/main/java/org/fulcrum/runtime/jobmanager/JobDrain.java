package org.fulcrum.runtime.jobmanager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.LastAttempt;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.rules.DrainRule;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.requeue.SlurmNeeds;

/** Observes the jobs for {@link DrainRule}, carries out its steps, and previews them. Thread-safe. */
final class JobDrain {
    private static final int MAX_WARNINGS = 100;

    private final JobMover mover;
    private final JobPorts ports;
    private final JobController controller;
    private final Supplier<String> orderedBy;
    private final Set<String> warnings = new ConcurrentSkipListSet<>();
    private volatile String lastStayingJob = "";

    JobDrain(JobMover mover, Supplier<String> orderedBy) {
        this.mover = mover;
        this.orderedBy = orderedBy;
        ports = mover.ports();
        controller = ports.controller();
    }

    void start() {
        controller.addRule(new DrainRule(), this::move);
    }

    /** Lets a new order measure all jobs again, and try them at once. */
    void reset() {
        controller.observe(facts -> facts.withDrain(Optional.empty()));
        for (Job job : ports.jobs().running()) {
            controller.observe(job, running -> running.withSize(Optional.empty()));
            controller.retry(job.id(), JobOperation.DRAIN);
        }
    }

    /** Reports the sizes and waits of the jobs, and then the order. Returns that order. */
    Optional<JobDrainOrder> observe() {
        Optional<JobDrainOrder> order = ports.drainOrder().get();
        if (order.isPresent()) {
            List<Job> jobs = ports.jobs().running();
            jobs.forEach(this::observeWait);
            ports.jobs()
                    .sizes(jobs.stream()
                            .filter(job -> controller
                                    .status(job.id())
                                    .running()
                                    .flatMap(RunningJob::size)
                                    .isEmpty())
                            .toList())
                    .forEach((job, size) -> controller.observe(job, running -> running.withSize(Optional.of(size))));
        } else {
            warnings.clear();
        }
        controller.observe(facts -> facts.withDrain(order));
        return order;
    }

    private void observeWait(Job job) {
        boolean waits = waitOf(job).isPresent();
        controller.observe(job, running -> running.with(RunningJob.Mark.WAITING, waits));
    }

    private Optional<String> waitOf(Job job) {
        return mover.transports().apply(job).waitOf(job).map(JobWait::text);
    }

    /** Reads the order again, because it may have ended since the last observation. */
    private StepResult move(JobStatus status) {
        try {
            Optional<JobDrainOrder> order = ports.drainOrder().get().filter(found -> found.moves(status.id()));
            return order.isEmpty()
                    ? new StepResult.Failed("the drain has ended", true)
                    : move(status.runningJob(), order.get(), DrainRule.shareOfTime(status, controller.snapshot()));
        } catch (OperatorException failed) {
            return new StepResult.Failed(Failures.describe(failed), false);
        } finally {
            ports.observations().request(Observations.Kind.DRAIN);
        }
    }

    private StepResult move(Job job, JobDrainOrder drain, double partOfTime) throws OperatorException {
        JobMover.Order order = new JobMover.Order(
                job,
                JobMover.BEST,
                options(drain, job, partOfTime),
                orderedBy.get(),
                JobMover.Origin.DRAIN,
                ReasonMarks.OF_JOB_DRAIN);
        MoveResult result = drain.hibernates() ? mover.moveOrStore(order) : mover.move(order);
        result.warnings().forEach(warning -> storeWarning(job, warning));
        if (result.succeeded()) {
            return StepResult.DONE;
        }
        mover.transports().apply(job).seekRoom(job, result, JobMover.isTemporary(result));
        boolean awaitsRoom = DrainRule.awaitsRoom(drain) && waitOf(job).isPresent();
        return new StepResult.Failed(result.describe(), JobMover.isTemporary(result) || awaitsRoom);
    }

    long longestMoveMillis() {
        return controller.snapshot().stream()
                .flatMap(status -> status.open(JobOperation.DRAIN).stream())
                .mapToLong(open -> ports.clock().millis() - open.sinceMillis())
                .max()
                .orElse(0);
    }

    /**
     * Returns one need per job that would notice a switch-off. One snapshot decides, so no job is missed on its way.
     */
    List<NodeNeed> needs(boolean areLeaving) {
        return controller.snapshot().stream()
                .filter(JobStatus::needsNode)
                .map(status -> SlurmNeeds.ofHandover(status).orElseGet(() -> needOf(status, areLeaving)))
                .toList();
    }

    private NodeNeed needOf(JobStatus status, boolean areLeaving) {
        String id = status.id();
        if (status.copy().isPresent() || status.running().isEmpty()) {
            return ports.moves().openMoves().stream()
                    .filter(move -> move.job().id().equals(id))
                    .flatMap(move -> move.doubt().stream())
                    .map(cause -> new NodeNeed(NodeNeed.Kind.JOB, id, "is in doubt: " + cause))
                    .findFirst()
                    .orElse(NodeNeed.moving(id));
        }
        Job job = status.runningJob();
        if (!areLeaving) {
            return new NodeNeed(NodeNeed.Kind.JOB, id, "has its home on this node");
        }
        return waitOf(job)
                .map(text -> new NodeNeed(NodeNeed.Kind.JOB, id, text, true))
                .or(() -> status.lastAttempt(JobOperation.DRAIN)
                        .flatMap(LastAttempt::failure)
                        .map(text -> new NodeNeed(NodeNeed.Kind.JOB, id, text)))
                .orElse(NodeNeed.waiting(NodeNeed.Kind.JOB, id));
    }

    private static JobMoves.Options options(JobDrainOrder order, Job job, double partOfTime) {
        return new JobMoves.Options(
                        order.frees(job.id()), false, MoveTiming.before(order.deadline(), partOfTime), MoveCause.DRAIN)
                .withResets(order.resetsConnections())
                .withDowntime(order.downtime());
    }

    /** A stream that still needs this node is a need and no warning, and {@code --nohup} frees streams on purpose. */
    private void storeWarning(Job job, Reason warning) {
        if (!Obstacle.STREAM.causes(warning)) {
            warnings.add(
                    warnings.size() < MAX_WARNINGS
                            ? "job " + job.label() + ": " + warning.text()
                            : "more jobs have warnings; see `fulcrum events`");
        }
    }

    /** Returns what the jobs that have left may miss at their new homes, one line each. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Returns a job that could not leave even if another node had room. Examines its last result first, so that a
     * repeated search leaves the other jobs alone.
     */
    Optional<NodeNeed> firstStayingJob(boolean hibernates, Duration downtime) {
        JobMoves.Options options =
                new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.ORDER).withDowntime(downtime);
        String last = lastStayingJob;
        Optional<NodeNeed> staying = ports.jobs().running().stream()
                .sorted(Comparator.comparing(job -> !job.id().equals(last)))
                .flatMap(job -> lastingBlocker(job, Optional.empty(), options)
                        .filter(_ -> !hibernates
                                || lastingBlocker(job, Optional.of(Job.STORAGE), options)
                                        .isPresent())
                        .filter(_ -> ports.jobs().running().contains(job))
                        .map(reason -> new NodeNeed(NodeNeed.Kind.JOB, job.id(), reason.text()).shownAs(job.label()))
                        .stream())
                .findFirst();
        staying.ifPresent(need -> lastStayingJob = need.subject());
        return staying;
    }

    private Optional<Reason> lastingBlocker(Job job, Optional<String> target, JobMoves.Options options) {
        return mover.transports().apply(job).explain(job, target, options).reasons().stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER && !JobMover.isPassing(reason))
                .findFirst();
    }

    List<JobDrainPlan.Step> plan(JobDrainOrder order, JobTargets.RebootTurn turn, UnaryOperator<String> slurmHandles) {
        JobTargets choice = mover.targets().preview(turn);
        List<JobDrainPlan.Step> steps = new ArrayList<>();
        ToDoubleBiFunction<Job, Verdict> millis = mover.times().estimate();
        for (Job job : inOrderOfDeparture(order)) {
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
                    Job.title(job.isOfSlurm() ? slurmHandles.apply(job.slurmId()) : "", job.name()),
                    job.user(),
                    job.command(),
                    verdict.possible() ? preview.target() : null,
                    verdict.estimatedBytes(),
                    verdict.reasons(),
                    verdict.possible() ? millis.applyAsDouble(job, verdict) : verdict.estimatedTotalMillis(),
                    !verdict.possible() && storing.filter(Verdict::possible).isPresent(),
                    verdict.estimatedPauseMillis()));
        }
        return steps;
    }

    private List<Job> inOrderOfDeparture(JobDrainOrder order) {
        List<Job> jobs = ports.jobs().running();
        Map<Job, JobSize> sizes = ports.jobs().sizes(jobs);
        return jobs.stream()
                .sorted(Comparator.comparing(
                        job -> Objects.requireNonNull(sizes.get(job)),
                        DrainRule.bySize(order.deadline().isPresent())))
                .toList();
    }
}
