package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.node.config.NodeConfig;
import org.fulcrum.runtime.node.slurm.SlurmWatch;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmRules;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.StatusLinks;
import org.fulcrum.runtime.slurm.StepHistory;
import org.fulcrum.runtime.wire.RecordFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts that give jobs of Slurm new allocations. Without Slurm, they do nothing. Thread-safe. */
public final class SlurmJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlurmJobs.class);
    private static final int RECORD_VERSION = 1;
    private static final long POLL_NANOS = 1_000_000_000;

    private final Requeue.Context context;
    private final Supplier<SlurmRules> rules;
    private final NetworkStarts networks;
    private final ClusterFacts cluster = new ClusterFacts();
    private final RoomQueue rooms;
    private final Requeues requeues;
    private final Arrivals arrivals;
    private final Tenants tenants;
    private final StoredSlurmJobs stored;
    private final SlurmNeeds needs;
    private final AwaitedJobs awaited;
    private final ProtectedEnds ends;
    private final SlurmProtection protection;
    private final Preemptions preemptions;
    private final TimeRenewals renewals = new TimeRenewals();
    private final StatusLinks statusLinks;
    private volatile boolean closed;

    /** Creates the parts. */
    public SlurmJobs(
            String self,
            JobMoves moves,
            LocalJobs jobs,
            SlurmWatch watch,
            NodeConfig config,
            Supplier<SlurmRules> rules) {
        context = new Requeue.Context(
                self,
                moves,
                jobs,
                watch,
                new RecordFiles<>(
                        config.stateDirectory().resolve("slurm"), ".requeue", RequeueRecord.class, RECORD_VERSION),
                new FaultPoints(config.runDirectory()));
        this.rules = rules;
        networks = new NetworkStarts(context, cluster);
        rooms = new RoomQueue(self, jobs);
        requeues = new Requeues(context, cluster, rooms, this::totalTimeOf);
        arrivals = new Arrivals(context);
        tenants = new Tenants(context, id -> requeues.of(id).isPresent() || arrivals.isArriving(id), this::totalTimeOf);
        stored = new StoredSlurmJobs(jobs);
        needs = new SlurmNeeds(requeues, watch);
        awaited = new AwaitedJobs(jobs);
        ends = new ProtectedEnds(
                context, id -> requeues.of(id).filter(Requeue::mayHaveRequeued).isPresent());
        protection = new SlurmProtection(context, cluster, ends);
        preemptions = new Preemptions(context, ends, id -> requeues.of(id).isPresent());
        statusLinks = new StatusLinks(config.stateDirectory().resolve("slurm-status"));
    }

    private TotalTime totalTimeOf(BatchProxy proxy) {
        return TotalTime.of(
                proxy.variable(TotalTime.VARIABLE),
                rules.get().maxTotalTime(),
                context.jobs().canStore());
    }

    /** Continues the work of the previous runtime. */
    public void start() {
        requeues.start();
        if (SlurmController.isInstalled()) {
            if (context.jobs().areLeaving()) {
                rooms.takeOver();
            }
            Thread.ofPlatform().daemon().name("slurm jobs").start(this::run);
        }
    }

    private void run() {
        while (!closed) {
            try {
                renewTimes();
                preemptions.find();
                tenants.update();
                rooms.update();
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot check the Slurm jobs", e);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void renewTimes() {
        List<Activity> transfers = context.jobs().transfers();
        Map<String, String> slurmIds = new HashMap<>(arrivals.loading());
        context.jobs().runningJobs().stream()
                .filter(job -> job.isOfSlurm()
                        && transfers.stream().anyMatch(move -> move.job().equals(Optional.of(job.id()))))
                .forEach(job -> slurmIds.put(job.id(), job.slurmId()));
        renewals.update(slurmIds, transfers, System.currentTimeMillis());
    }

    /** Returns the part of Slurm in one move of a job. */
    public JobParticipant participantOf(Job job) {
        return job.isOfSlurm() ? new SlurmParticipant(context.self(), job) : JobParticipant.NONE;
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
        return job.isOfSlurm() ? requeues : context.moves();
    }

    /** Returns the stored jobs. */
    public StoredSlurmJobs stored() {
        return stored;
    }

    /** Returns the rules for the checkpoints of jobs. */
    public SlurmProtection protection() {
        return protection;
    }

    /** Returns what decides about the ends of protected jobs. */
    public ProtectedEnds ends() {
        return ends;
    }

    /** Returns what finds the needs of a drain. */
    public SlurmNeeds needs() {
        return needs;
    }

    /** Lets a drain try the jobs again whose handovers have failed. */
    public void forgetFailures() {
        requeues.forgetFailures();
    }

    /** Returns whether Slurm has given a job an allocation on this node, whose proxy waits for the job. */
    public boolean isAwaited(Job job) {
        return job.isOfSlurm()
                && BatchProxy.find(context.self(), job)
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
        BatchProxy proxy = proxyOf(pid);
        try {
            Optional<AwaitedJobs.Awaited> job =
                    proxy.followsRequeue() ? awaited.afterRequeue(proxy.job().id(), uid) : Optional.empty();
            if (job.isEmpty() && !proxy.variable(Adoptions.VARIABLE).isEmpty()) {
                return adopt(proxy, uid);
            }
            return job.map(found ->
                            new Start(Optional.of(found.id()), found.restarts(), Optional.empty(), Optional.empty()))
                    .orElseGet(() -> firstStart(proxy, planned));
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    private Start adopt(BatchProxy proxy, int uid) throws IOException, OperatorException {
        String id = proxy.variable(Adoptions.VARIABLE);
        Optional<String> refusal = new Adoptions(context).adopt(id, proxy.job().id(), uid);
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
        String slurmId = proxyOf(pid).job().id();
        return context.jobs().runningJobs().stream().filter(job -> job.slurmId().equals(slurmId) && job.uid() == uid);
    }

    private static BatchProxy proxyOf(int pid) throws OperatorException {
        return BatchProxy.of(pid)
                .filter(_ -> SlurmController.isInstalled())
                .orElseThrow(() -> new OperatorException(
                        Obstacle.SLURM.code(), "this node does not see the caller's job in Slurm"));
    }

    /** Returns the job for which a proxy must wait, although its script was killed. */
    public Optional<String> answerKill(int pid, int uid) throws OperatorException {
        return awaited.afterKill(proxyOf(pid).job().id(), uid).map(AwaitedJobs.Awaited::id);
    }

    /**
     * Answers a proxy that has got SIGTERM. Returns true if its job restarts from a checkpoint, and must not get the
     * signal.
     */
    public boolean answerSignal(int pid, int uid) throws OperatorException {
        Optional<Job> job = jobsBeside(pid, uid).filter(Job::isProtected).findFirst();
        try {
            return job.isPresent() && ends.abortBeforeSignal(job.get());
        } catch (IOException e) {
            throw new OperatorException("not-now", Failures.describe(e));
        }
    }

    /** Answers a holder that has got SIGTERM. Returns true if it must ask again before it passes on the signal. */
    public boolean delaysSignal(int pid, int uid) throws OperatorException {
        Optional<Job> part = jobsBeside(pid, uid).filter(Job::hasPeers).findFirst();
        try {
            return part.isPresent() && preemptions.delaysSignal(part.get());
        } catch (IOException e) {
            LOG.debug("the signal waits for the controller", e);
            return true;
        }
    }

    /** Returns why the job of a proxy that starts may not get its total time. Asks the controller. */
    public Optional<String> checkTotalTime(int pid, int uid) throws OperatorException {
        BatchProxy proxy = proxyOf(pid);
        int parts =
                jobsBeside(pid, uid).mapToInt(job -> job.parts().size()).max().orElse(0);
        try {
            SlurmSettings settings = cluster.settings().get(ClusterFacts.SHARED_AGE);
            return SlurmController.job(proxy.job().id())
                    .filter(_ -> !totalTimeOf(proxy).time().isZero())
                    .flatMap(job -> RequeueCheck.obstacleAtStart(context.self(), job, proxy, parts, settings))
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
            return file.isEmpty() ? file : Optional.of(statusLinks.publish(file.get()));
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "a moved Slurm job will need this daemon for its end: {}",
                    Failures.describe(e));
            return Optional.empty();
        }
    }

    private Start firstStart(BatchProxy proxy, Supplier<Job> planned) {
        new StepHistory(proxy.job()).begin();
        Optional<BatchProxy> asking = Optional.of(proxy).filter(_ -> NetworkStarts.isWanted(proxy, rules.get()));
        Optional<String> obstacle = asking.flatMap(NetworkStarts::obstacle).map(NetworkStarts.WITHOUT::concat);
        return new Start(
                Optional.empty(),
                false,
                asking.filter(_ -> obstacle.isEmpty()).map(_ -> networks.plan(proxy, planned.get())),
                Stream.of(
                                SlurmProtection.warnings(proxy).stream(),
                                obstacle.stream(),
                                NetworkStarts.warning(proxy).stream(),
                                totalTimeOf(proxy).warning().stream())
                        .flatMap(lines -> lines)
                        .reduce((first, second) -> first + "; " + second));
    }

    /** Resumes a stored job if the process with this pid is in the job's new allocation. Does not wait. */
    public void noteProxy(int pid, String jobId, String slurmId) {
        if (JobGroups.of(pid).filter(groups -> groups.id().equals(slurmId)).isPresent()) {
            arrivals.note(jobId, slurmId);
        }
    }

    /** Cancels the handover of a job while it waits for Slurm. Returns its target. */
    public String cancel(Job job, Caller caller) throws OperatorException {
        if (rooms.waitOf(job).isPresent()) {
            throw new OperatorException(
                    "not-now",
                    "job " + job.id() + " continues untouched until Slurm has room; `fulcrum undrain " + context.self()
                            + "` ends its wait");
        }
        Requeue requeue = requeues.of(job.id())
                .filter(_ -> context.moves().beforeFreeze(job, () -> true).isEmpty()
                        && context.moves().openMoves().stream()
                                .noneMatch(move -> move.job().id().equals(job.id())))
                .orElseThrow(() -> new OperatorException("not-moving", "no move is in progress"));
        if (requeue.cause() != MoveCause.ORDER && !caller.role().includes(Role.OPERATOR)) {
            throw new OperatorException(
                    "not-root", "the job must leave its node; only an operator may cancel this move");
        }
        return requeue.cancel(caller.toString());
    }

    /** Stores a job of this node that Slurm preempts. Ends a protected job that has lost its allocation already. */
    public void preempt(String slurmId) {
        preemptions.check(slurmId);
    }

    /**
     * Returns the id of a task of an array that is named as in squeue, such as {@code 120_1}. Other names stay as they
     * are.
     */
    public static String idOf(String name) throws OperatorException {
        try {
            return name.matches("\\d{1,10}_\\d{1,10}") && SlurmController.isInstalled()
                    ? SlurmController.job(name).map(SlurmJob::id).orElse(name)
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
                SlurmController.jobs().forEach(job -> ended.remove(job.id()));
            }
            return ended;
        } catch (IOException silent) {
            return Set.of();
        }
    }

    @Override
    public void close() {
        closed = true;
        requeues.all().forEach(Requeue::stop);
    }

    /** Leads the handover that the home of a further part asks for. */
    public MoveResult handOver(JobRequest.HandOver request, String leavingNode) throws OperatorException {
        Job first = context.jobs().runningJobs().stream()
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
