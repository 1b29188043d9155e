package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.JobSteps;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resumes one stored job or part for which Slurm has started an allocation on this node. */
final class Arrival implements JobSteps {
    /** A job that fails to resume keeps its allocation for this time, because the cause may pass. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(Arrival.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(500);

    /** The waiting parts of a job together ask Slurm at most 8 times per second. The first part wakes them. */
    private static final long POLL_MILLIS_PER_PART = 125;

    private final SlurmContext context;
    private final String jobId;
    private final String slurmId;
    private volatile Stage stage = new Stage.Loading();
    private long sinceMillis;

    private sealed interface Stage {
        record Loading() implements Stage {}

        /** A further part cannot resume, so the whole job must be stored again. */
        record Reporting() implements Stage {}

        /** The job is requeued, and must become pending before it gets its settings. */
        record Returning(SlurmJob former, Ticket ticket, boolean needsPerson) implements Stage {}

        /** The proxy asks several times per second. The next attempt waits for the end of this stage. */
        record Pausing() implements Stage {}
    }

    Arrival(SlurmContext context, String jobId, String slurmId) {
        this.context = context;
        this.jobId = jobId;
        this.slurmId = slurmId;
        sinceMillis = context.clock().millis();
    }

    static Optional<Arrival> in(JobStatus status) {
        return status.steps(JobOperation.ARRIVAL, Arrival.class);
    }

    String slurmId() {
        return slurmId;
    }

    @Override
    public boolean isLimited() {
        return stage instanceof Stage.Loading;
    }

    @Override
    public StepResult next() {
        try {
            return switch (stage) {
                case Stage.Loading _ -> load();
                case Stage.Reporting _ -> storeWholeJob();
                case Stage.Returning returning -> queue(returning);
                case Stage.Pausing _ -> StepResult.DONE;
            };
        } catch (IOException | OperatorException | RuntimeException e) {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "the resume of job {} has not ended, trying again: {}",
                    jobId,
                    Failures.describe(e));
            return pause();
        }
    }

    private StepResult enter(Stage next, Duration delay) {
        stage = next;
        sinceMillis = context.clock().millis();
        return new StepResult.Again(delay);
    }

    private StepResult pause() {
        return enter(new Stage.Pausing(), RETRY);
    }

    private boolean isLate() {
        return context.clock().millis() - sinceMillis > TIMEOUT.toMillis();
    }

    private StepResult load() throws IOException, OperatorException {
        boolean isFirstPart = jobId.equals(Job.wholeId(jobId));
        boolean isLeaving = context.controller().status(jobId).needsNode();
        Optional<SlurmJob> job =
                context.slurm().job(slurmId).filter(found -> found.isRunning() && found.isOn(context.self()));
        if (job.isEmpty()) {
            return pause();
        }
        if (isNewAllocation(job.get(), context.self())) {
            try {
                return isFirstPart ? loadFirstPart(job.get()) : loadFurtherPart(job.get());
            } catch (OperatorException e) {
                if (e.code().equals(Obstacle.STORAGE.code())
                        && context.tickets().requeueIfLate(job.get())) {
                    LOG.warn(LogEvent.SLURM_FAILED, "job {} is requeued, and stays stored: {}", jobId, e.getMessage());
                    return pause();
                }
                throw e;
            }
        }
        // Without a handover, such a ticket stems from an arrival that has failed before its requeue.
        Ticket ticket = Ticket.of(job.get()).orElseThrow();
        return isFirstPart && !isLeaving && ticket.state() == Ticket.State.HELD
                ? requeue(new Stage.Returning(job.get(), ticket, true))
                : pause();
    }

    /** The proxy of the allocation that a job has just left for storage asks for the job, too. */
    static boolean isNewAllocation(SlurmJob job, String node) {
        return job.isRunning()
                && job.isOn(node)
                && Ticket.of(job)
                        .filter(ticket -> ticket.isOpen() && job.restarts() <= ticket.restarts())
                        .isEmpty();
    }

    private StepResult loadFirstPart(SlurmJob job) throws IOException, OperatorException {
        Optional<Ticket> present = Ticket.of(job);
        if (present.filter(Ticket::isOfRestart).isPresent() && hasRestartedTooOften()) {
            return giveUp(
                    job,
                    Obstacle.RESTART.blocker("it has restarted " + StoredJob.Checkpoint.MAX_RESTARTS
                            + " times from the same checkpoint"));
        }
        Optional<StoredJob> label = context.images().imageOf(jobId).flatMap(StoreEntry::label);
        Optional<Job> stored = label.map(StoredJob::job);
        List<Part> parts = stored.map(Job::parts).orElse(List.of());
        // With a closed ticket, an early end of the job would count as a further requeue.
        if (present.filter(found -> found.isOutdated(job)).isPresent()
                && context.tickets().reopen(slurmId, parts)) {
            return new StepResult.Again(Duration.ZERO);
        }
        // Slurm may start a requeued job before its ticket has told Slurm what the parts need.
        if (present.filter(found -> found.isOfRestart() && found.state() == Ticket.State.STORED)
                        .isPresent()
                && stored.filter(this::lacksRoom).isPresent()) {
            return requeueInOrder(job, "its allocation has other numbers of nodes or CPUs than its parts need");
        }
        Optional<Ticket> ticket = present.filter(Ticket::isOpen);
        // While the ticket is open, no further part resumes. So a part without an image has died.
        boolean isLone =
                ticket.isPresent() && label.isPresent() && !context.images().isWhole(label.get());
        if (isLone && ticket.orElseThrow().isOfRestart()) { // the next proxy starts the script again
            return requeueInOrder(job, "its further parts have no checkpoint");
        }
        Optional<Reason> failure = isLone
                ? Optional.of(Obstacle.STORAGE.blocker("a further part of the job is not stored"))
                : attempt(job, ticket);
        if (failure.isEmpty()) {
            context.reached(SlurmFaultPoint.SLURM_RESUMED);
            if (ticket.isPresent()) {
                // The wait for other loads must not cost the job its time either.
                settle(job, ticket.get(), context.clock().millis() - sinceMillis);
                context.peers().wakeFurtherParts(job);
            }
            return pause();
        }
        if (isSettledElsewhere(failure.get())) {
            return pause();
        }
        if (!isFinal(failure.get())) {
            return new StepResult.Again(RETRY);
        }
        // The job has died in this allocation. Slurm may need minutes to notice that one of its nodes has failed.
        boolean hasLostPart = parts.size() > 1
                && present.filter(found -> found.state() == Ticket.State.PROTECTED)
                        .isPresent();
        return hasLostPart && !needsPerson(failure.get())
                ? requeueInOrder(job, failure.get().text())
                : giveUp(job, failure.get());
    }

    private boolean lacksRoom(Job job) {
        return job.hasPeers()
                && context.local()
                        .allocationOf(job)
                        .map(proxy -> InnerSlurm.processorsPerNode(proxy.variable("SLURM_JOB_CPUS_PER_NODE")))
                        .filter(processors -> !hasRoom(processors, job.parts()))
                        .isPresent();
    }

    /** Returns whether an allocation with these CPUs per node suits the parts at their positions. */
    private static boolean hasRoom(List<Integer> processors, List<Part> parts) {
        return processors.size() == parts.size()
                && IntStream.range(0, parts.size())
                        .allMatch(i -> processors.get(i) >= parts.get(i).allocatedProcessors());
    }

    /** Requeues the job as Slurm does after a node failure. Without a hold, the job keeps its place in the queue. */
    private StepResult requeueInOrder(SlurmJob job, String cause) throws IOException {
        LOG.warn(LogEvent.SLURM_FAILED, "job {} cannot restart in its allocation, and is requeued: {}", jobId, cause);
        context.slurm().requeue(job, false);
        return pause();
    }

    /** A further part resumes when the ticket is closed: after the first part, or after a handover that has failed. */
    private StepResult loadFurtherPart(SlurmJob job) {
        Duration poll = Duration.ofMillis(
                Math.max(POLL.toMillis(), POLL_MILLIS_PER_PART * job.demands().nodeCount()));
        Optional<Ticket> ticket = Ticket.of(job);
        if (ticket.filter(Ticket::isOpen).isPresent()) {
            return enter(new Stage.Loading(), poll);
        }
        Optional<Reason> failure = attempt(job, ticket);
        if (failure.isEmpty() || isSettledElsewhere(failure.get())) {
            return pause();
        }
        if (!isFinal(failure.get())) {
            return new StepResult.Again(poll);
        }
        LOG.warn(
                LogEvent.SLURM_FAILED,
                "part {} cannot resume on this node, so its job is held in Slurm: {}",
                jobId,
                failure.get().text());
        return enter(new Stage.Reporting(), Duration.ZERO);
    }

    private StepResult storeWholeJob() throws OperatorException {
        MoveResult unusedResult = context.peers()
                .askLeader(new JobRequest.HandOver(
                        Job.wholeId(jobId), new Destination.Storage(), "", MoveCause.ORDER, 0, false));
        return pause();
    }

    private boolean hasRestartedTooOften() throws OperatorException {
        return context.images().imageOf(jobId).flatMap(StoreEntry::label).stream()
                .flatMap(label -> label.checkpoint().stream())
                .anyMatch(checkpoint -> checkpoint.restarts() >= StoredJob.Checkpoint.MAX_RESTARTS);
    }

    private static boolean isSettledElsewhere(Reason failure) {
        return failure.code().equals("not-stored") || failure.code().equals("in-doubt");
    }

    private boolean isFinal(Reason failure) {
        return Obstacle.CHANGED_FILE.causes(failure) || isLate();
    }

    /** Slurm refuses to change a job that has ended since its resume. Such a job needs no change. */
    private void settle(SlurmJob job, Ticket ticket, long loadMillis) throws IOException {
        try {
            context.tickets().settle(job, ticket, loadMillis);
        } catch (SlurmException failed) {
            if (context.slurm().job(job.id()).filter(SlurmJob::isAllocated).isPresent()) {
                throw failed;
            }
        }
    }

    private Optional<Reason> attempt(SlurmJob job, Optional<Ticket> ticket) {
        try {
            MoveResult result = context.images()
                    .resumeInAllocation(
                            jobId,
                            ticket.filter(found -> found.flags().contains(Ticket.Flag.FORCE))
                                    .isPresent(),
                            context.peers().presentNodesOf(job));
            return result instanceof MoveResult.Refused(List<Reason> reasons)
                    ? Optional.of(reasons.getFirst())
                    : Optional.of(Obstacle.TARGET.blocker(result.describe())).filter(_ -> !result.succeeded());
        } catch (OperatorException e) {
            return Optional.of(Reason.blocker(e.code(), Failures.describe(e)));
        }
    }

    private static boolean needsPerson(Reason cause) {
        return Stream.of(Obstacle.CHANGED_FILE, Obstacle.STORAGE, Obstacle.RESTART)
                .anyMatch(kind -> kind.causes(cause));
    }

    /** The job stays stored. It waits for a person if the cause lies in the job, and else for another node. */
    private StepResult giveUp(SlurmJob job, Reason cause) throws IOException {
        boolean needsPerson = needsPerson(cause);
        LOG.warn(
                LogEvent.SLURM_FAILED,
                "job {} cannot resume on this node, and {}: {}",
                jobId,
                needsPerson ? "is held in Slurm" : "waits for another node",
                cause.text());
        Ticket ticket = Ticket.of(job)
                .filter(Ticket::isOpen)
                .orElseGet(() -> Ticket.issue(
                        job, jobId, Ticket.State.HELD, Set.of(), context.clock().epochMillis()))
                .following(job)
                .withSetLimit(0)
                .keptUntil(0)
                .withRestarts(job.restarts())
                .without(Ticket.Flag.RESTART)
                .with(Ticket.State.HELD);
        context.slurm().change(job.id(), now -> List.of(TicketSettings.comment(now, ticket)));
        context.reached(SlurmFaultPoint.SLURM_GIVEN_UP);
        return requeue(new Stage.Returning(job, ticket, needsPerson));
    }

    private StepResult requeue(Stage.Returning returning) throws IOException {
        context.slurm().requeue(returning.former(), true);
        return enter(returning, POLL);
    }

    private StepResult queue(Stage.Returning returning) throws IOException {
        Optional<SlurmJob> waiting = context.slurm().job(slurmId).filter(SlurmJob::isPending);
        if (waiting.isEmpty()) {
            return isLate() ? pause() : new StepResult.Again(POLL);
        }
        if (!returning.needsPerson()) { // Slurm refuses to exclude the last node, and the job then stays held
            SlurmJob former = returning.former();
            context.slurm()
                    .update(
                            waiting.get(),
                            "ExcNodeList="
                                    + (context.slurm().excludedNodes(former) + "," + former.nodeList())
                                            .replaceFirst("^,", ""));
        }
        context.tickets()
                .queue(
                        waiting.get(),
                        returning.needsPerson()
                                ? returning.ticket()
                                : returning.ticket().with(Ticket.State.STORED));
        return pause();
    }
}
