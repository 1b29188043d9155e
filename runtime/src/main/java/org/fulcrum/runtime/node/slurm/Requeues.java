package org.fulcrum.runtime.node.slurm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.wire.RecordFiles;

/** Moves jobs of Slurm together with their allocation. Thread-safe. */
public final class Requeues implements JobTransport, AutoCloseable {
    private static final int VERSION = 1;

    private static final JobMoves.Options AFTER_RESTART =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.DRAIN);

    private final Requeue.Context context;
    private final FailedHandovers failures = new FailedHandovers();
    private final Map<String, Requeue> open = new ConcurrentHashMap<>();

    Requeues(String self, JobMoves moves, LocalJobs jobs, SlurmWatch watch, Path stateDirectory, Path runDirectory) {
        context = new Requeue.Context(
                self,
                moves,
                jobs,
                watch,
                new RecordFiles<>(stateDirectory.resolve("slurm"), ".requeue", RequeueRecord.class, VERSION),
                new FaultPoints(runDirectory));
    }

    /** Continues the handovers of the previous runtime. */
    public void start() {
        try {
            for (RequeueRecord record : context.records().readAll()) {
                Requeue requeue = new Requeue(context, record, AFTER_RESTART, _ -> {});
                open.put(record.job().id(), requeue);
                startThread(requeue, () -> {});
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot continue the handovers of Slurm jobs: " + e.getMessage(), e);
        }
    }

    private void startThread(Requeue requeue, Runnable first) {
        Thread.ofPlatform().daemon().name("requeue " + requeue.job().id()).start(() -> {
            first.run();
            requeue.run();
            open.remove(requeue.job().id(), requeue);
        });
    }

    private RequeueCheck check(Job job) throws OperatorException, IOException {
        if (open.containsKey(job.id())) {
            throw new OperatorException("not-now", "job " + job.id() + " is moving already");
        }
        return RequeueCheck.of(context.self(), job, context.jobs());
    }

    private SlurmNode roomOn(String node, Job job, RequeueCheck check) throws OperatorException, IOException {
        SlurmNode room = check.nodesWithRoom(context.self()).get(SlurmController.slurmName(node));
        if (room == null) {
            throw RequeueCheck.refusal(job, "needs " + check.needs() + ", and Slurm has no such room on " + node);
        }
        return room;
    }

    private static Reason blocker(Exception obstacle) {
        return Reason.blocker(
                obstacle instanceof OperatorException known ? known.code() : Obstacle.SLURM.code(),
                Failures.describe(obstacle));
    }

    @Override
    public Predicate<String> possibleHomes(Job job) throws OperatorException {
        try {
            RequeueCheck check = check(job);
            Set<String> names = check.nodesWithRoom(context.self()).keySet();
            if (names.isEmpty()) {
                throw RequeueCheck.refusal(
                        job, "needs " + check.needs() + ", and Slurm has no such room on another node");
            }
            return node -> names.contains(SlurmController.slurmName(node));
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Consoles ask about all jobs without a node, again and again. These questions do not reach the controller. */
    @Override
    public Verdict explain(Job job, Optional<String> node, JobMoves.Options options) {
        if (node.equals(Optional.of(Job.STORAGE))) {
            return Verdict.of(
                    List.of(blocker(
                            RequeueCheck.refusal(job, "cannot hibernate, because it would lose its allocation"))),
                    0,
                    0);
        }
        Optional<RequeueCheck> passed = Optional.empty();

        try {
            if (node.isEmpty() && options.cause() != MoveCause.ORDER) {
                BatchProxy unusedProxy = RequeueCheck.localChecks(context.self(), job, context.jobs());
            } else {
                RequeueCheck check = check(job);
                passed = Optional.of(check);
                if (node.isPresent()) {
                    SlurmNode unusedRoom = roomOn(node.get(), job, check);
                }
            }
        } catch (OperatorException | IOException obstacle) {
            return Verdict.of(List.of(blocker(obstacle)), 0, 0);
        }
        Verdict verdict = context.moves().explain(job, node, options);
        List<Reason> reasons = new ArrayList<>(verdict.reasons());
        passed.ifPresent(check -> {
            reasons.addAll(check.warnings());
            check.powerSavingBlocker(verdict.estimatedTotalMillis()).ifPresent(reasons::add);
        });
        return Verdict.of(reasons, verdict.estimatedBytes(), verdict.estimatedPauseMillis())
                .withTotalMillis(verdict.estimatedTotalMillis());
    }

    @Override
    public MoveResult move(Job job, String node, JobMoves.Options options, Consumer<Reason> warnings)
            throws OperatorException {
        Optional<String> exhausted = failures.obstacle(job.id()).filter(_ -> options.cause() != MoveCause.ORDER);
        if (exhausted.isPresent()) {
            return new MoveResult.Refused(List.of(blocker(RequeueCheck.refusal(job, exhausted.get()))));
        }
        Verdict verdict = explain(job, Optional.of(node), options);
        if (!verdict.possible()) {
            return new MoveResult.Refused(verdict.reasons().stream()
                    .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                    .toList());
        }
        RequeueCheck check;
        Requeue requeue;
        try {
            check = check(job); // again, because the examination can take seconds
            requeue = new Requeue(context, check.firstRecord(job, node, roomOn(node, job, check)), options, warnings);
        } catch (OperatorException | IOException obstacle) {
            return new MoveResult.Refused(List.of(blocker(obstacle)));
        }
        open.put(job.id(), requeue);
        startThread(requeue, () -> requeue.begin(check.slurmJob(), check.proxy()));
        try {
            MoveResult result = requeue.end().join();
            open.remove(job.id(), requeue);
            if (result.succeeded()) {
                check.warnings().forEach(warnings);
            } else if (result instanceof MoveResult.RolledBack(Reason cause) && requeue.hasRequeued()) {
                failures.add(job.id(), cause.text());
            }
            return result;
        } catch (CompletionException unfinished) {
            throw (OperatorException) Objects.requireNonNull(unfinished.getCause());
        }
    }

    /** Returns the part of Slurm in one move of a job. */
    public JobParticipant participantOf(Job job) {
        return job.isOfSlurm() ? new SlurmParticipant(context.self(), job) : JobParticipant.NONE;
    }

    /** Returns what moves a job: this object for a job of Slurm, and the engine for all others. */
    public JobTransport transportOf(Job job) {
        return job.isOfSlurm() ? this : context.moves();
    }

    /** Each rollback costs two requeues. */
    @Override
    public boolean rollsBackCheaply() {
        return false;
    }

    /** Lets a drain try the jobs again whose handovers have failed. */
    public void forgetFailures() {
        failures.clear();
    }

    /** Returns one need per open handover. */
    public List<NodeNeed> handoverNeeds() {
        return open.values().stream()
                .map(requeue -> requeue.trouble().isEmpty()
                        ? NodeNeed.moving(requeue.job().id())
                        : new NodeNeed(NodeNeed.Kind.JOB, requeue.job().id(), "waits for Slurm: " + requeue.trouble()))
                .sorted(Comparator.comparing(NodeNeed::subject))
                .toList();
    }

    /** Returns what Slurm still has on this node, besides the given jobs of Fulcrum. */
    public List<NodeNeed> otherNeeds(List<Job> known) {
        SlurmWatch watch = context.watch();
        if (!watch.isPresent()) {
            return SlurmController.hasLocalStep()
                    ? List.of(new NodeNeed(
                            NodeNeed.Kind.JOB,
                            "",
                            "Slurm runs a job here, but Fulcrum cannot ask Slurm; see `fulcrum doctor`"))
                    : List.of();
        }
        Set<String> ids = Stream.concat(known.stream(), open.values().stream().map(Requeue::job))
                .map(Job::slurmId)
                .collect(Collectors.toSet());
        List<NodeNeed> needs = new ArrayList<>();
        watch.jobs().stream()
                .filter(job ->
                        !ids.contains(job.id()) && !job.processes("step_*").isEmpty())
                .forEach(job -> needs.add(new NodeNeed(
                        NodeNeed.Kind.JOB,
                        Job.SLURM_PREFIX + job.id(),
                        "runs without Fulcrum on this node; wait for its end, or cancel it")));
        if (needs.isEmpty()
                && ids.stream().allMatch(String::isEmpty)
                && watch.node().map(node -> node.allocatedProcessors() > 0).orElse(true)) {
            needs.add(new NodeNeed(
                    NodeNeed.Kind.JOB,
                    "",
                    watch.node().isEmpty()
                            ? "Slurm's controller has not answered yet"
                            : "Slurm still has an allocation on this node"));
        }
        return needs;
    }

    /** Returns the need of a node on which Slurm may start jobs. A drain of the jobs ends this need. */
    public Optional<NodeNeed> drainNeed(boolean areJobsLeaving) {
        return context.watch()
                .node()
                .filter(node -> !node.isDrained())
                .map(_ ->
                        new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm may still start jobs on this node", areJobsLeaving));
    }

    @Override
    public void close() {
        open.values().forEach(Requeue::stop);
    }
}
