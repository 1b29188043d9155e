package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.ports.Evictions;
import org.fulcrum.runtime.lifecycle.rules.SlurmRule;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.NetworkChoice;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.fulcrum.runtime.slurm.timeout.TimeWish;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts that give jobs of Slurm new allocations. Without Slurm, they do nothing. Thread-safe. */
public final class SlurmJobs {
    private static final Logger LOG = LoggerFactory.getLogger(SlurmJobs.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final SlurmContext context;
    private final NetworkStarts networks;
    private final RoomQueue rooms;
    private final Requeues requeues;
    private final Arrivals arrivals;
    private final Tenants tenants;
    private final StoredSlurmJobs stored;
    private final AwaitedJobs awaited;
    private final ProtectedEnds ends;
    private final SlurmProtection protection;
    private final Preemptions preemptions;
    private final TimeRenewals renewals = new TimeRenewals();
    private final TimeChecks times;

    /** Creates the parts. */
    public SlurmJobs(Requeues requeues, Evictions evictions) {
        this.requeues = requeues;
        context = requeues.context();
        rooms = requeues.rooms();
        networks = new NetworkStarts(context);
        arrivals = new Arrivals(context);
        tenants = new Tenants(context);
        times = new TimeChecks(context, evictions);
        stored = new StoredSlurmJobs(context);
        awaited = new AwaitedJobs(context);
        ends = new ProtectedEnds(context);
        protection = new SlurmProtection(context, ends);
        preemptions = new Preemptions(context, ends, evictions);
    }

    /** Continues the work of the previous runtime. */
    public void start() {
        requeues.start();
        context.jobs()
                .running()
                .forEach(job ->
                        context.controller().observe(job, running -> running.with(RunningJob.Mark.INHERITED, true)));
        context.jobs().running().forEach(times::inherit);
        context.controller().addRule(SlurmRule.END, ends::decide);
        if (context.local().isInstalled()) {
            rooms.takeOver(); // the previous daemon may have died just after the end of a drain
            context.controller().addRule(SlurmRule.QUEUE, stored::tend);
            context.controller().addRule(SlurmRule.TIME, times::check);
            context.ports().observations().start(Observations.Kind.SLURM, this::observe);
        }
    }

    private Optional<Duration> observe() {
        try {
            renewTimes();
            preemptions.find();
            tenants.update();
            rooms.update();
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot check the Slurm jobs", e);
        }
        return Optional.of(POLL);
    }

    private void renewTimes() {
        List<Activity> transfers = context.slurmPorts().activities().get().stream()
                .filter(move -> move.result().isEmpty()
                        && (move.from().equals(Job.STORAGE) || move.to().equals(Job.STORAGE)))
                .toList();
        Map<String, String> slurmIds = new HashMap<>(arrivals.loading());
        context.jobs().running().stream()
                .filter(job -> job.isOfSlurm()
                        && transfers.stream().anyMatch(move -> move.job().equals(Optional.of(job.id()))))
                .forEach(job -> slurmIds.put(job.id(), job.slurmId()));
        renewals.update(context, slurmIds, transfers, context.clock().epochMillis());
    }

    /** Returns the part of Slurm in one move of a job. */
    public BatchSystem batchSystemOf(Job job) {
        return job.isOfSlurm() ? new SlurmParticipant(context.self(), job) : BatchSystem.NONE;
    }

    /** Follows the start of a part. */
    public void started(Job part) {
        if (part.isOfSlurm()) {
            tenants.add(part);
        }
    }

    /** Must precede the start of a job at its new home. */
    public void arrived(Job job) {
        if (job.isOfSlurm()) {
            tenants.arrived(job);
        }
    }

    /** Returns what moves a job: the handover for a job of Slurm, and the engine for all others. */
    public JobTransport transportOf(Job job) {
        return requeues.transportOf(job);
    }

    /** Returns the stored jobs. */
    public StoredSlurmJobs stored() {
        return stored;
    }

    /** Returns the rules for the checkpoints of jobs. */
    public SlurmProtection protection() {
        return protection;
    }

    /** Lets a drain try the jobs again whose handovers have failed. */
    public void forgetFailures() {
        requeues.forgetFailures();
    }

    /** Returns whether Slurm has given a job an allocation on this node, whose proxy waits for the job. */
    public boolean isAwaited(Job job) {
        return job.isOfSlurm()
                && context.local()
                        .allocationOf(job)
                        .filter(proxy -> proxy.awaits(job.id()))
                        .isPresent();
    }

    /**
     * The answer to a proxy that starts.
     *
     * @param job the job for which the proxy must wait; empty if it must start the script
     * @param restarts whether that job continues from a checkpoint
     * @param network the id of the new job, if its script must start in a job network
     * @param warning a line for the job's output
     */
    public record Start(Optional<String> job, boolean restarts, Optional<String> network, Optional<String> warning) {}

    /** Returns what starts jobs in a job network. */
    public NetworkStarts networks() {
        return networks;
    }

    /** Answers the proxy with this pid. {@code planned} returns a new job for that proxy. */
    public Start answerProxy(int pid, int uid, Supplier<Job> planned) throws OperatorException {
        SlurmAllocation proxy = proxyOf(pid);
        try {
            boolean mayBeProtected =
                    !(proxy.variable(SlurmProtection.VARIABLE) + proxy.variable(Adoptions.VARIABLE)).isEmpty();
            Optional<AwaitedJobs.Awaited> job = proxy.followsRequeue()
                    ? awaited.afterRequeue(proxy.slurmId(), uid, mayBeProtected)
                    : Optional.empty();
            if (job.isEmpty() && !proxy.variable(Adoptions.VARIABLE).isEmpty()) {
                return adopt(proxy, uid);
            }
            return job.map(found ->
                            new Start(Optional.of(found.id()), found.restarts(), Optional.empty(), Optional.empty()))
                    .orElseGet(() -> firstStart(pid, proxy, planned));
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    private Start adopt(SlurmAllocation proxy, int uid) throws IOException, OperatorException {
        String id = proxy.variable(Adoptions.VARIABLE);
        Optional<String> refusal = new Adoptions(context)
                .adopt(
                        id,
                        proxy.slurmId(),
                        uid,
                        !proxy.variable(Adoptions.FORCE_VARIABLE).isEmpty());
        return new Start(
                Optional.of(id).filter(_ -> refusal.isEmpty()),
                false,
                Optional.empty(),
                Optional.of(
                        refusal.map(cause -> Adoptions.VARIABLE + " is refused: " + cause)
                                .orElse(
                                        "job " + id
                                                + " keeps its output files and its old SLURM_JOB_ID, so its srun needs a job network")));
    }

    /** Returns the jobs of a user that run in the allocation of a process. */
    private Stream<Job> jobsBeside(int pid, int uid) throws OperatorException {
        String slurmId = proxyOf(pid).slurmId();
        return context.jobs().running().stream().filter(job -> job.slurmId().equals(slurmId) && job.uid() == uid);
    }

    private SlurmAllocation proxyOf(int pid) throws OperatorException {
        return context.local()
                .allocationOf(pid)
                .filter(_ -> context.local().isInstalled())
                .orElseThrow(() -> new OperatorException(
                        Obstacle.SLURM.code(), "this node does not see the caller's job in Slurm"));
    }

    /** Returns the job for which a proxy must wait, although its script was killed. */
    public Optional<String> answerKill(int pid, int uid) throws OperatorException {
        return awaited.afterKill(proxyOf(pid).slurmId(), uid).map(AwaitedJobs.Awaited::id);
    }

    /**
     * Answers a proxy that has got SIGTERM. Returns true if its job restarts from a checkpoint or is leaving, and must
     * not get the signal.
     */
    public boolean answerSignal(int pid, int uid) throws OperatorException {
        if (jobsBeside(pid, uid)
                .anyMatch(job -> context.controller().status(job.id()).has(JobOperation.FIRST_GUARD))) {
            throw new OperatorException("not-now", "the job's first checkpoint would contain the signal");
        }
        Optional<Job> job = jobsBeside(pid, uid).filter(Job::isProtected).findFirst();
        try {
            return job.isPresent() && ends.abortBeforeSignal(job.get());
        } catch (IOException e) {
            throw new OperatorException("not-now", Failures.describe(e));
        }
    }

    /**
     * Answers a holder that has got SIGTERM. Returns true if it must ask again before it passes on the signal. A
     * protected part that Slurm has requeued ends before that.
     */
    public boolean delaysSignal(int pid, int uid) throws OperatorException {
        Optional<Job> part = jobsBeside(pid, uid).filter(Job::hasPeers).findFirst();
        try {
            return part.isPresent()
                    && (context.controller().status(part.get().id()).has(JobOperation.FIRST_GUARD)
                            || preemptions.delaysSignal(part.get())
                            || part.get().isProtected() && ends.abortBeforeSignal(part.get()));
        } catch (IOException e) {
            LOG.debug("the signal waits for the controller", e);
            return true;
        }
    }

    /** Answers a proxy or a holder that has got a signal. The signals of a cancellation or a preemption must pass. */
    public boolean wasWarned(int pid) throws OperatorException {
        try {
            return context.slurm()
                    .job(proxyOf(pid).slurmId())
                    .filter(job -> job.isRunning() && !job.isPreempted() && Ticket.has(job, Ticket.Flag.WARNED))
                    .isPresent();
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Returns why the job of a proxy that starts may not get its total time. Asks the controller. */
    public Optional<String> checkTotalTime(int pid, int uid) throws OperatorException {
        SlurmAllocation proxy = proxyOf(pid);
        int parts =
                jobsBeside(pid, uid).mapToInt(job -> job.parts().size()).max().orElse(0);
        try {
            SlurmSettings settings = context.cluster().settings().get(ClusterFacts.SHARED_AGE);
            return context.slurm()
                    .job(proxy.slurmId())
                    .filter(_ -> !context.totalTimeOf(proxy, "").time().isZero())
                    .flatMap(job -> RequeueCheck.obstacleAtStart(context, job, proxy, parts, settings))
                    .map(cause -> "despite " + TotalTime.VARIABLE + ", the job may end at its time limit, because it "
                            + cause);
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Returns the file from which a proxy can read the status of its moved job without this runtime. */
    public Optional<Path> statusFile(int pid, int uid) throws OperatorException {
        Optional<Path> file = jobsBeside(pid, uid)
                .flatMap(job -> context.moves().statusFile(job).stream())
                .findFirst();
        try {
            return file.isEmpty() ? file : Optional.of(context.local().publishStatus(file.get()));
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "a moved Slurm job will need this daemon for its end: {}",
                    Failures.describe(e));
            return Optional.empty();
        }
    }

    private Start firstStart(int pid, SlurmAllocation proxy, Supplier<Job> planned) {
        context.local().recordSteps(pid);
        NetworkChoice network = networks.choiceFor(proxy);
        return new Start(
                Optional.empty(),
                false,
                network == NetworkChoice.WANTED ? Optional.of(networks.plan(pid, planned.get())) : Optional.empty(),
                Stream.of(
                                network.warning(proxy::variable).stream(),
                                SlurmProtection.warnings(proxy).stream(),
                                context.totalTimeOf(proxy, "").warning().stream(),
                                timeoutWarning(proxy).stream())
                        .flatMap(lines -> lines)
                        .reduce((first, second) -> first + "; " + second));
    }

    private Optional<String> timeoutWarning(SlurmAllocation proxy) {
        String variable = TimeWish.TIMEOUT.variable();
        return switch (proxy.variable(variable)) {
            case "", TimeWish.KILL -> Optional.empty();
            case TimeWish.STORE ->
                Optional.of(variable + " has no effect, because this node has no checkpoint.directory")
                        .filter(_ -> !context.canStore());
            default -> Optional.of(variable + " is ignored, because it must be store or kill");
        };
    }

    /** Returns the last line for the output of a job that was stored at its time limit. */
    public Optional<String> answerEnd(int pid, int uid) throws OperatorException {
        String slurmId = proxyOf(pid).slurmId();
        Optional<Job> job = context.controller().snapshot().stream()
                .flatMap(status -> Requeue.in(status).stream())
                .filter(requeue -> requeue.timesOut()
                        && requeue.job().slurmId().equals(slurmId)
                        && requeue.job().uid() == uid)
                .map(Requeue::job)
                .findFirst();
        return job.isEmpty()
                ? Optional.empty()
                : context.images()
                        .imageOf(job.get().id())
                        .flatMap(StoreEntry::timeout)
                        .map(mark -> "the job has timed out, and its state is stored; " + TimedOutJobs.advice(mark));
    }

    /** Changes what happens to a running job at its time limit. Returns the result for people. */
    public String update(Job job, JobAction.Update update) throws OperatorException {
        if (!job.isOfSlurm()) {
            throw new OperatorException(
                    Obstacle.SLURM.code(), "job " + job.label() + " is no Slurm job, so it has no time limit");
        }
        try {
            times.update(job, update);
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
        return Stream.concat(
                        Stream.of("may run for " + update.totalMinutes() + " min in all")
                                .filter(_ -> update.totalMinutes() > 0),
                        update.storesAtTimeout().stream()
                                .map(stores -> (stores ? "is" : "is not") + " stored if it times out"))
                .collect(Collectors.joining(", and "));
    }

    /** Resumes a stored job if the process with this pid is in the job's new allocation. Does not wait. */
    public void noteProxy(int pid, String jobId, String slurmId) {
        if (context.local()
                .allocationOf(pid)
                .filter(allocation -> allocation.slurmId().equals(slurmId))
                .isPresent()) {
            arrivals.note(jobId, slurmId);
        }
    }

    /** Follows the question of a proxy whose job no node reports, while the checkpoint directory fails. */
    public void noteFailingStore(int pid, String jobId) {
        context.local()
                .allocationOf(pid)
                .filter(allocation -> allocation.awaits(jobId))
                .ifPresent(allocation -> arrivals.note(jobId, allocation.slurmId()));
    }

    /**
     * Returns whether a process is the holder of a further part that does not run here, and resumes that part if it is
     * stored. Asks no other node, because each holder asks twice per second.
     */
    public boolean isWaitingHolder(int pid, String partId) throws OperatorException {
        Optional<SlurmAllocation> allocation = Optional.of(pid)
                .filter(_ -> !partId.equals(Job.wholeId(partId))
                        && context.controller().status(partId).running().isEmpty())
                .flatMap(context.local()::allocationOf)
                .filter(found -> found.awaits(partId));
        if (allocation.isPresent()) {
            arrivals.noteIfStored(partId, allocation.get().slurmId());
        }
        return allocation.isPresent();
    }

    /** Cancels the handover of a job while it waits for Slurm. Returns its target. */
    public String cancel(Job job, Caller caller) throws OperatorException {
        if (rooms.waitOf(job).isPresent()) {
            throw new OperatorException(
                    "not-now",
                    "job " + job.label() + " continues untouched until Slurm has room; `fulcrum undrain "
                            + context.self() + "` ends its wait");
        }
        Requeue requeue = requeues.of(job.id())
                .filter(_ -> context.controller().status(job.id()).copy().isEmpty())
                .orElseThrow(SlurmJobs::notMoving);
        if (requeue.cause() != MoveCause.ORDER && !caller.role().includes(Role.OPERATOR)) {
            throw new OperatorException(
                    "not-root", "the job must leave its node; only an operator may cancel this move");
        }
        String target = requeue.cancel(caller.toString());
        // The caller must also cancel the move of the processes. That alone may end only one step of the handover.
        if (context.moves().beforeFreeze(job, () -> true).isPresent()) {
            throw notMoving();
        }
        return target;
    }

    private static OperatorException notMoving() {
        return new OperatorException("not-moving", "no move is in progress");
    }

    /** Follows a hint that a job has changed in Slurm: it may be preempted or requeued, or its parts may resume. */
    public void check(String slurmId) {
        arrivals.wake(slurmId);
        preemptions.check(slurmId);
    }

    /**
     * Returns the id of a task of an array that is named as in squeue, such as {@code 120_1}. Other names stay as they
     * are.
     */
    public static String idOf(String name) throws OperatorException {
        try {
            return name.matches("\\d{1,10}_\\d{1,10}") && SlurmController.isInstalled()
                    ? SlurmController.INSTALLED.job(name).map(SlurmJob::id).orElse(name)
                    : name;
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Returns those jobs that have ended in Slurm, as far as the controller answers. */
    public static Set<String> endedAmong(Set<String> slurmIds) {
        try {
            Set<String> ended = new HashSet<>(SlurmController.isInstalled() ? slurmIds : Set.of());
            if (!ended.isEmpty()) {
                SlurmController.INSTALLED.jobs().forEach(job -> ended.remove(job.id()));
            }
            return ended;
        } catch (IOException silent) {
            return Set.of();
        }
    }

    /** Leads the handover that the home of a further part asks for. */
    public MoveResult handOver(JobRequest.HandOver request, String leavingNode) throws OperatorException {
        Job first = context.jobs().running().stream()
                .filter(job -> job.id().equals(request.job()) && job.isOfSlurm())
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "not-now", "job " + request.job() + " has just moved or ended; try again"));
        return requeues.lead(first, leavingNode, request);
    }

    /** Stores the further parts of a job on this node, for the node that leads its handover. */
    public MoveResult storeParts(JobRequest.StoreParts request) throws OperatorException {
        return arrivals.storeParts(request);
    }
}
