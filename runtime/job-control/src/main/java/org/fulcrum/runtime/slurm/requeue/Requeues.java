package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.StoredImages;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.forecast.HandoverTimes;
import org.fulcrum.runtime.slurm.requeue.forecast.NextStart;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves jobs of Slurm together with their allocation, and stores them. Thread-safe. */
public final class Requeues implements JobTransport {
    private static final Logger LOG = LoggerFactory.getLogger(Requeues.class);
    private static final JobMoves.Options AFTER_RESTART =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.OTHER);
    private static final JobMoves.Options OF_DRAIN =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.DRAIN);

    /** A job keeps the room of its placeholder for this time, if it fails for a passing cause. */
    private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(30);

    /** Max time for which an order waits for the further parts of a job. A node tries to resume a part equally long. */
    private static final Duration PARTS_TIMEOUT = Arrival.TIMEOUT;

    private static final Duration PARTS_POLL = Duration.ofMillis(200);

    private final SlurmContext context;
    private final ClusterFacts cluster;
    private final RoomQueue rooms;
    private final HandoverTimes times = new HandoverTimes();
    private final FailedHandovers failures = new FailedHandovers();

    /** Prepares the handovers of a node. */
    public Requeues(JobPorts ports, SlurmPorts slurmPorts, StoredImages images) {
        cluster = new ClusterFacts(ports.clock(), slurmPorts.slurm(), slurmPorts.slurm()::settings);
        context = new SlurmContext(ports, slurmPorts, images, cluster);
        rooms = new RoomQueue(context);
    }

    SlurmContext context() {
        return context;
    }

    RoomQueue rooms() {
        return rooms;
    }

    /** Returns what moves a job: a handover for a Slurm job, and the engine for all others. */
    public JobTransport transportOf(Job job) {
        return job.isOfSlurm() ? this : context.ports().engine();
    }

    /** Continues the handovers of the previous runtime. */
    void start() {
        try {
            for (RequeueRecord record : context.slurmPorts().records().readAll()) {
                context.controller()
                        .submit(
                                record.job().id(),
                                JobOperation.HANDOVER,
                                new Requeue(context, record, AFTER_RESTART, _ -> {}, Optional.empty()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot continue the handovers of Slurm jobs: " + e.getMessage(), e);
        }
    }

    Optional<Requeue> of(String jobId) {
        return Requeue.in(context.controller().status(jobId));
    }

    private static Duration maxAge(MoveCause cause) {
        return cause == MoveCause.ORDER ? Duration.ZERO : ClusterFacts.SHARED_AGE;
    }

    private RequeueCheck check(Job job, Duration maxAge, MoveCause cause) throws OperatorException, IOException {
        if (of(job.id()).isPresent()) {
            throw moving(job);
        }
        RequeueCheck check = RequeueCheck.of(context, job, maxAge, cause);
        context.local().catchUpWith(check.node());
        return check;
    }

    /** Does the checks for one destination, or for any other node. */
    private RequeueCheck check(Job job, Optional<String> node, JobMoves.Options options)
            throws OperatorException, IOException {
        RequeueCheck check = checkRoute(job, node, options.cause());
        if (options.cause() == MoveCause.TIMEOUT) {
            new TimedOutJobs(context).admit(check);
            return check;
        }
        if (options.cause() == MoveCause.ROOM && check.needsStorage()) {
            throw RequeueCheck.refusal(job, "cannot migrate live");
        }
        if (node.equals(Optional.of(Job.STORAGE))) {
            return requireNextStart(check, node, options);
        }
        NextStart next = forecast(check, node, options);
        check = check.require(next);
        if (node.isPresent()
                && !hasPlaceholderOn(job, node.get())
                && !check.nodesWithRoom(
                                context, next, options.cause() == MoveCause.DRAIN || options.cause() == MoveCause.ROOM)
                        .contains(SlurmController.slurmName(node.get()))) {
            throw check.noRoom(node.get());
        }
        return check;
    }

    /** Checks that the job can leave for a destination, whatever Slurm does afterwards. */
    private RequeueCheck checkRoute(Job job, Optional<String> node, MoveCause cause)
            throws OperatorException, IOException {
        RequeueCheck check = check(job, maxAge(cause), cause);
        boolean isToStorage = node.equals(Optional.of(Job.STORAGE));
        if ((isToStorage || check.needsStorage())
                && job.keeperPid() == 0
                && !check.proxy().survivesStoring()) {
            throw RequeueCheck.refusal(
                    job, "has started with the proxy of release 0.2, so it cannot be stored before it has moved once");
        }
        if (!isToStorage) {
            check.requireMovable(context.canStore());
        } else if (check.node().awaitsShutdown()
                && context.areLeaving()
                && !context.jobs().running().stream().allMatch(Job::isOfSlurm)) {
            throw new OperatorException(
                    "not-now", "Slurm shuts the node down after its last job, so the other jobs must leave first");
        }
        return check;
    }

    private NextStart forecast(RequeueCheck check, Optional<String> node, JobMoves.Options options) throws IOException {
        return new NextStartCheck(context, check, maxAge(options.cause()))
                .forecast(node, options.cause(), options.downtime());
    }

    /** A job that Slurm is about to end has nothing to lose in a requeue. */
    private RequeueCheck requireNextStart(RequeueCheck check, Optional<String> node, JobMoves.Options options)
            throws OperatorException, IOException {
        return check.slurmJob().isPreempted() || options.cause() == MoveCause.OVERDUE
                ? check
                : check.require(forecast(check, node, options));
    }

    private boolean hasPlaceholderOn(Job job, String node) {
        return rooms.nodeOf(job).equals(Optional.of(SlurmController.slurmName(node)));
    }

    private static Reason blocker(Exception obstacle) {
        String text = Failures.describe(obstacle);
        return obstacle instanceof OperatorException known
                ? known.blocker().orElse(Reason.blocker(known.code(), "")).withText(text)
                : Obstacle.SLURM.blocker(text);
    }

    @Override
    public Predicate<String> possibleHomes(Job job) throws OperatorException {
        if (rooms.nodeOf(job).isPresent()) {
            return node -> hasPlaceholderOn(job, node);
        }
        try {
            JobMoves.Options options = context.areLeaving() ? OF_DRAIN : AFTER_RESTART;
            RequeueCheck check = checkRoute(job, Optional.empty(), options.cause());
            NextStart next = forecast(check, Optional.empty(), options);
            Set<String> names = check.require(next).nodesWithRoom(context, next, context.areLeaving());
            if (names.isEmpty()) {
                throw check.noRoom("another node now");
            }
            Set<String> best = failures.withoutLastTarget(job.id(), names);
            return node -> best.contains(SlurmController.slurmName(node));
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Consoles ask about all jobs without a node, again and again. These questions do not reach the controller. */
    @Override
    public Verdict explain(Job job, Optional<String> node, JobMoves.Options options) {
        try {
            if (node.isEmpty() && options.cause() != MoveCause.ORDER) {
                SlurmAllocation unusedProxy = RequeueCheck.localChecks(context, job);
                return context.moves().explain(job, node, options);
            }
            RequeueCheck check = check(job, node, options);
            Verdict verdict = examine(check, node, options);
            return options.cause() == MoveCause.ORDER ? times.addTo(verdict, check.routeTo(node)) : verdict;
        } catch (OperatorException | IOException obstacle) {
            return Verdict.of(List.of(blocker(obstacle)), 0, 0);
        }
    }

    private Verdict examine(RequeueCheck check, Optional<String> node, JobMoves.Options options) {
        boolean isDirect = check.routeTo(node) == HandoverTimes.Route.DIRECT;
        Verdict verdict = context.moves().explain(check.job(), isDirect ? node : Optional.of(Job.STORAGE), options);
        List<Reason> reasons = new ArrayList<>(verdict.reasons());
        reasons.addAll(options.isOfBalance() ? options.blockersAmong(check.warnings()) : check.warnings());
        check.powerSavingBlocker(verdict.estimatedTotalMillis())
                .filter(_ -> isDirect)
                .ifPresent(reasons::add);
        return Verdict.of(reasons, verdict.estimatedBytes(), verdict.estimatedPauseMillis())
                .withTotalMillis(verdict.estimatedTotalMillis());
    }

    @Override
    public MoveResult move(Job job, String node, JobMoves.Options options, Consumer<Reason> warnings)
            throws OperatorException {
        RequeueCheck check;
        try {
            if (!node.equals(Job.STORAGE) && options.cause() != MoveCause.ORDER) {
                requireAnotherTry(job);
            }
            check = check(job, Optional.of(node), options);
        } catch (OperatorException | IOException obstacle) {
            return new MoveResult.Refused(List.of(blocker(obstacle)));
        }
        Verdict verdict = examine(check, Optional.of(node), options);
        if (!verdict.possible()) {
            return refusal(verdict);
        }
        Optional<String> placeholder = rooms.idOf(job).filter(_ -> hasPlaceholderOn(job, node));
        JobRequest.HandOver request = new JobRequest.HandOver(
                Job.wholeId(job.id()),
                Destination.parse(node),
                placeholder.orElse(""),
                options.cause(),
                context.ports()
                        .drainOrder()
                        .get()
                        .map(JobDrainOrder::keepSeconds)
                        .orElse(0),
                options.resetsConnections());
        MoveResult result = job.position() != 0
                ? context.peers().askLeader(request)
                : handOver(check, context.self(), request, options, warnings, () -> rooms.remove(job));
        if (result.succeeded()) {
            check.warnings().forEach(warnings);
            result.warnings().forEach(warnings);
        }
        MoveResult whole = result instanceof MoveResult.Moved moved
                        && job.hasPeers()
                        && !moved.cost().to().equals(Job.STORAGE)
                ? awaitFurtherParts(job, moved, warnings)
                : result;
        if (whole instanceof MoveResult.Moved moved && moved.cost().to().equals(node)) {
            times.learn(verdict, check.routeTo(Optional.of(node)), moved.cost());
        }
        return whole;
    }

    /** The handover ends with the first part, but the job pauses until the other parts have resumed too. */
    private MoveResult awaitFurtherParts(Job job, MoveResult.Moved moved, Consumer<Reason> warnings) {
        long startNanos = context.clock().nanos();
        try {
            int position = 0;
            while (position < job.parts().size()) {
                if (context.images().imageOf(job.idOfPart(position)).isEmpty()) {
                    position++;
                } else if (context.clock().nanos() - startNanos > PARTS_TIMEOUT.toNanos()) {
                    warnings.accept(Obstacle.SLURM.warning("a part of the job is still stored after "
                            + PARTS_TIMEOUT.toSeconds() + " s; see `fulcrum jobs`"));
                    break;
                } else {
                    context.clock().sleep(PARTS_POLL);
                }
            }
        } catch (OperatorException e) {
            warnings.accept(Obstacle.SLURM.warning("cannot check that all parts have resumed: " + e.getMessage()));
        }
        double millis = (context.clock().nanos() - startNanos) / 1e6;
        MoveCost cost = moved.cost();
        return new MoveResult.Moved(new MoveCost(
                        cost.from(),
                        cost.to(),
                        cost.bytes(),
                        cost.totalMillis() + millis,
                        cost.frozenMillis() + millis))
                .withWarnings(moved.warnings());
    }

    /** Carries out the handover for the node of a further part, which has checked the target. */
    MoveResult lead(Job first, String leavingNode, JobRequest.HandOver request) throws OperatorException {
        JobMoves.Options options = new JobMoves.Options(false, false, MoveTiming.DEFAULT, request.cause())
                .withResets(request.resetsConnections());
        RequeueCheck check;
        try {
            check = check(first, Duration.ZERO, request.cause());
            if (!(request.to()
                    instanceof Destination.Storage)) { // a preemption may have begun since the other node's check
                check.requireMovable(context.canStore());
            }
            // The other node has checked all but the job's streams.
            RequeueCheck unusedCheck = requireNextStart(check, Optional.of(Job.STORAGE), options);
        } catch (OperatorException | IOException obstacle) {
            return new MoveResult.Refused(List.of(blocker(obstacle)));
        }
        Set<Reason> warnings = new CopyOnWriteArraySet<>();
        Verdict verdict = examine(check, Optional.of(Job.STORAGE), options);
        return !verdict.possible()
                ? refusal(verdict)
                : handOver(
                                check,
                                leavingNode,
                                request,
                                options,
                                warnings::add,
                                () -> rooms.cancel(request.placeholder()))
                        .withWarnings(List.copyOf(warnings));
    }

    private MoveResult handOver(
            RequeueCheck check,
            String leavingNode,
            JobRequest.HandOver request,
            JobMoves.Options options,
            Consumer<Reason> warnings,
            Runnable freeRoom)
            throws OperatorException {
        NextAllocation next;
        Ticket ticket;
        long now;
        try {
            next = NextAllocation.choose(context, check, leavingNode, request);
            now = context.clock().epochMillis();
            ticket = ticket(check, next.target().equals(Job.STORAGE), options.cause(), now)
                    .keptUntil(next.keepsRoom() ? now / 1000 + request.keepSeconds() : 0);
            // Only the plugin keeps the owner from enlarging a job that waits ahead of the queue.
            if (ticket.goesFirst()
                    && !cluster.settings().get(Duration.ofMinutes(1)).hasLuaPlugin()) {
                ticket = ticket.without(Ticket.Flag.FIRST).keptUntil(0);
                warnings.accept(Obstacle.SLURM.warning(
                        "if the job is stored, it queues like a new job, because Slurm runs without Fulcrum's plugin"));
            }
        } catch (OperatorException | IOException obstacle) {
            return new MoveResult.Refused(List.of(blocker(obstacle)));
        }
        String target = next.target();
        RequeueRecord record =
                check.firstRecord(target, ticket, !request.placeholder().isEmpty(), now);
        Runnable afterReservation = () -> {
            cluster.nodes().forget();
            freeRoom.run();
        };
        Requeue requeue = new Requeue(
                context,
                record,
                options,
                warnings,
                Optional.of(new Requeue.Beginning(check.slurmJob(), check.proxy(), afterReservation)));
        return context.controller().submit(check.job().id(), JobOperation.HANDOVER, requeue)
                ? await(requeue, target)
                : new MoveResult.Refused(List.of(blocker(moving(check.job()))));
    }

    private static OperatorException moving(Job job) {
        return new OperatorException("not-now", "job " + job.label() + " is moving already");
    }

    private static MoveResult refusal(Verdict verdict) {
        return new MoveResult.Refused(verdict.reasons().stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                .toList());
    }

    private void requireAnotherTry(Job job) throws OperatorException {
        Optional<String> exhausted = failures.obstacle(job.id());
        if (exhausted.isPresent()) {
            throw RequeueCheck.refusal(job, exhausted.get());
        }
    }

    /** Only a drain goes first. A person who stores a job also decides when the job resumes. */
    private Ticket ticket(RequeueCheck check, boolean isToStorage, MoveCause cause, long nowMillis) {
        Ticket.State state = cause == MoveCause.TIMEOUT
                ? Ticket.State.TIMEOUT
                : isToStorage && cause == MoveCause.ORDER
                        ? Ticket.State.HELD
                        : isToStorage || check.needsStorage() ? Ticket.State.STORED : Ticket.State.MOVING;
        Ticket ticket = Ticket.issue(
                check.slurmJob(),
                check.job().id(),
                state,
                cause == MoveCause.DRAIN ? Set.of(Ticket.Flag.FIRST) : Set.of(),
                nowMillis);
        if (!check.keepsOutput()) {
            ticket = ticket.with(Ticket.Flag.TRUNCATES);
        }
        if (check.startsSteps()) {
            ticket = ticket.with(Ticket.Flag.STEPS);
        }
        // A new round has a signal of its own. The signal of a preemption is not that of the time limit.
        if (cause != MoveCause.OVERDUE
                && (Ticket.has(check.slurmJob(), Ticket.Flag.WARNED)
                        || check.proxy().wasWarned() && !check.slurmJob().isPreempted())) {
            ticket = ticket.with(Ticket.Flag.WARNED);
        }
        return cause == MoveCause.OVERDUE
                ? ticket.withTime(
                                ticket.leftSeconds(),
                                context.totalTimeOf(
                                                check.proxy(), check.slurmJob().adminComment())
                                        .moreSeconds(ticket))
                        .with(Ticket.Flag.ROUND)
                : ticket;
    }

    private MoveResult await(Requeue requeue, String target) throws OperatorException {
        try {
            MoveResult result = requeue.end().join();
            if (result instanceof MoveResult.RolledBack(Reason cause) && requeue.hasRequeued()) {
                failures.add(requeue.job().id(), target, cause.text());
            }
            return result;
        } catch (CompletionException unfinished) {
            throw (OperatorException) Objects.requireNonNull(unfinished.getCause());
        }
    }

    @Override
    public void seekRoom(Job job, MoveResult failure, boolean isTemporary) {
        rooms.giveUp(job, isTemporary ? ROOM_TIMEOUT : Duration.ZERO);
        if (failure instanceof MoveResult.Refused(List<Reason> reasons) && Obstacle.SLURM.causes(reasons.getFirst())) {
            try {
                requireAnotherTry(job);
                RequeueCheck check = check(job, Optional.empty(), OF_DRAIN);
                if (examine(
                                check,
                                Optional.empty(),
                                AFTER_RESTART.withResets(context.ports()
                                        .drainOrder()
                                        .get()
                                        .filter(JobDrainOrder::resetsConnections)
                                        .isPresent()))
                        .possible()) {
                    rooms.add(job, check.slurmJob());
                }
            } catch (OperatorException obstacle) {
                LOG.debug("job {} gets no placeholder", job.id(), obstacle);
            } catch (IOException e) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "job {} gets no placeholder, so the queue may take all room: {}",
                        job.label(),
                        e.getMessage());
            }
        }
    }

    @Override
    public Optional<JobWait> waitOf(Job job) {
        return of(job.id()).flatMap(Requeue::describeWait).or(() -> rooms.waitOf(job));
    }

    /** Each rollback costs two requeues. */
    @Override
    public boolean rollsBackCheaply() {
        return false;
    }

    /** Lets a drain try the jobs again whose handovers have failed. */
    void forgetFailures() {
        failures.clear();
    }
}
