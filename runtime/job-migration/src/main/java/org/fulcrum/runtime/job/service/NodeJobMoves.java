package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.caller.Pumps;
import org.fulcrum.runtime.job.caller.ShutdownSignals;
import org.fulcrum.runtime.job.copy.KeptFiles;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.examination.ProvenDirectories;
import org.fulcrum.runtime.job.increment.NodeIncrements;
import org.fulcrum.runtime.job.move.Handover;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobDestination;
import org.fulcrum.runtime.job.move.JobHome;
import org.fulcrum.runtime.job.move.JobInspection;
import org.fulcrum.runtime.job.move.JobMove;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobPreflight;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.move.NeighbourJobs;
import org.fulcrum.runtime.job.move.NodeDestination;
import org.fulcrum.runtime.job.move.PartLauncher;
import org.fulcrum.runtime.job.move.StoreDestination;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.job.protection.Guards;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.JobEngine;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.steps.DeputyChanges;
import org.fulcrum.runtime.move.steps.MoveActivities;
import org.fulcrum.runtime.move.steps.MoveContext;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.Frames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The job moves of a real node. */
public final class NodeJobMoves implements JobMoves, JobEngine {
    private static final Logger LOG = LoggerFactory.getLogger(NodeJobMoves.class);
    private static final int NO_GROUP = 65_534;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Function<JobHome, JobContext> contextOf;
    private final MoveRecords records;
    private final Pumps pumps;
    private final Guards guards;
    private final PartNetworks networks;
    private final Map<ProcessId, String> jobsByStub = new ConcurrentHashMap<>();
    private final Map<String, ReturnState> returns = new ConcurrentHashMap<>();
    private volatile Optional<Started> started = Optional.empty();

    private record Started(
            JobContext context,
            Handovers handovers,
            ShutdownSignals shutdown,
            RelayLink relays,
            JobStorage storage,
            PartRoutes routes,
            PartStarts starts) {}

    /** Reads the records of earlier moves. {@code bringHome} starts the homecoming of a process. */
    public NodeJobMoves(
            EngineSettings settings,
            MoveContext moves,
            Admission admission,
            ManagedProcesses processes,
            MoveEstimate estimate,
            MoveActivities activities,
            DeputyChanges deputies,
            IntFunction<CompletableFuture<MoveResult>> bringHome)
            throws IOException {
        Path directory = settings.programDirectory();
        Agent.Programs programs = Agent.Programs.unpack(directory);
        pumps = new Pumps(settings.runDirectory());
        guards = new Guards(settings.runDirectory());
        networks = new PartNetworks(
                settings.nodeName(),
                settings.streamAddress(),
                settings.runDirectory(),
                programs,
                NativePrograms.unpack("fulcrum-part", directory));
        records = new MoveRecords(settings.stateDirectory());
        contextOf = home -> new JobContext(
                settings,
                moves,
                admission,
                processes,
                bringHome,
                deputies,
                home.store()
                        .map(store -> programs.outlasting(store.rules().lease()))
                        .orElse(programs),
                pumps,
                guards,
                new NodeIncrements(),
                new KeptFiles(),
                new ProvenDirectories(),
                networks,
                () -> started.orElseThrow().routes(),
                estimate,
                activities,
                new NeighbourJobs(home, records),
                home);
    }

    @Override
    public void start(JobHome home) {
        JobContext context = contextOf.apply(home);
        Handovers handovers = new Handovers(context, records, this::connectCaller);
        RelayLink relays = new RelayLink(context, handovers);
        PartRoutes routes = new PartRoutes(context, handovers, records);
        PartStarts starts = new PartStarts(context, routes);
        NodeJobStorage storage = new NodeJobStorage(context, handovers, records);
        context.processes().manageOrphans(starts::isUnmarkedMember);
        started = Optional.of(
                new Started(context, handovers, new ShutdownSignals(home::isDrained), relays, storage, routes, starts));
        try {
            handovers().takeOver();
            routes.takeOver();
            records.removeOld();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot continue the moves of jobs: " + e.getMessage(), e);
        }
        context.moves()
                .server()
                .serve(
                        Frames.PURPOSE_JOB_MOVE,
                        new JobPort(context, handovers, records, relays, storage, routes, starts)::serve);
    }

    private JobContext context() {
        return started.orElseThrow().context();
    }

    @Override
    public JobInspection inspectionOf(Job job) {
        return JobInspection.of(context(), job);
    }

    @Override
    public JobStorage storage() {
        return started.orElseThrow().storage();
    }

    @Override
    public JobCheckpoints checkpoints() {
        return new NodeCheckpoints(context(), handovers(), records);
    }

    @Override
    public PartLauncher parts() {
        return started.orElseThrow().starts();
    }

    private Handovers handovers() {
        return started.orElseThrow().handovers();
    }

    private Stream<Handover> open() {
        return started.stream().flatMap(parts -> parts.handovers().all().stream());
    }

    private void connectCaller(MoveRecord record) {
        started.orElseThrow().relays().connect(record);
        ProcessId stub = record.firstProcess();
        String jobId = record.job().id();
        if (!context().hasStub(record)) {
            return;
        }
        StubLink link =
                new StubLink(context(), records, record, started.orElseThrow().shutdown());
        boolean hasCaller = stub.isAlive();
        if (hasCaller) {
            jobsByStub.put(stub, jobId);
            returns.put(jobId, new ReturnState(ReturnState.PENDING, context().self(), ""));
        } else {
            noteReturn(record.moveId());
        }
        // After a reboot, the files of the first return may be gone.
        if (hasCaller || link.awaitsSurvivors() && record.copy().boot().equals(ProcFs.currentBoot())) {
            Thread.ofPlatform().daemon().name("stub " + jobId).start(() -> {
                link.run();
                noteReturn(record.moveId());
                jobsByStub.remove(stub);
                link.returnLaterChanges();
                noteReturn(record.moveId());
            });
        }
    }

    private void noteReturn(String moveId) {
        records.get(moveId)
                .ifPresent(record -> returns.compute(
                        record.job().id(),
                        (_, _) -> record.copy().returned().stream().findFirst().orElse(null)));
    }

    @Override
    public Optional<ReturnState> returnOf(String jobId) {
        return Optional.ofNullable(returns.get(jobId));
    }

    private Optional<Reason> orderBlocker(Job job, Optional<String> node) {
        if (node.equals(Optional.of(context().self()))) {
            return Optional.of(Finding.THERE_ALREADY.blocker("the home of the job is " + node.get() + " already"));
        }
        boolean hasLeft = records.lastOf(job.id())
                .filter(last -> !last.state().runs() || last.job().epoch() != job.epoch())
                .isPresent();
        if (hasLeft
                || handovers()
                        .ofJob(job.id())
                        .filter(open -> !open.record().isCheckpoint() && !open.isPaused())
                        .isPresent()) {
            return Optional.of(moving(job));
        }
        return hasEnded(job)
                ? Optional.of(Finding.ENDED.blocker("job " + job.label() + " has ended"))
                : context().rootBlocker().or(() -> node.flatMap(this::releaseBlocker));
    }

    private Optional<Reason> releaseBlocker(String node) {
        return context()
                .home()
                .releaseOf(node)
                .flatMap(release -> JobReleases.blocker(context().self(), node, release));
    }

    private JobDestination destination(Job job, String node, Options options) throws IOException {
        return node.equals(Job.STORAGE)
                ? new StoreDestination(
                        context(), job, options.cause() != MoveCause.ORDER && options.cause() != MoveCause.TIMEOUT)
                : new NodeDestination(context(), job, node);
    }

    private static boolean hasEnded(Job job) {
        return !ProcFs.isAlive(job.firstPid(), job.firstStartTicks());
    }

    private static Reason moving(Job job) {
        return Reason.blocker("not-now", "job " + job.label() + " is moving already");
    }

    private static Reason failure(Job job, Exception cause) {
        LOG.debug("cannot examine job {}", job.id(), cause);
        return cause instanceof JobRefused refused
                ? refused.reason()
                : Obstacle.TARGET.blocker("cannot examine job " + job.id() + ": " + Failures.describe(cause));
    }

    @Override
    public Verdict explain(Job job, Optional<String> node, Options options) {
        Optional<Reason> blocker = orderBlocker(job, node);
        if (blocker.isPresent()) {
            return Verdict.of(List.of(blocker.get()), 0, 0);
        }
        try (JobDestination destination = node.isPresent() ? destination(job, node.get(), options) : null;
                JobPreflight preflight = new JobPreflight(context(), job, options, Optional.ofNullable(destination))) {
            return preflight.verdict(false, options.cause() == MoveCause.ORDER);
        } catch (IOException | RuntimeException e) {
            return Verdict.of(List.of(failure(job, e)), 0, 0);
        }
    }

    @Override
    public MoveResult move(Job job, String node, Options options, Consumer<Reason> warnings) throws OperatorException {
        Optional<Reason> blocker = orderBlocker(job, Optional.of(node));
        MoveResult result = blocker.isPresent()
                ? new MoveResult.Refused(List.of(blocker.get()))
                : perform(job, node, options, warnings);
        return !result.succeeded() && hasEnded(job) && !blocker.equals(Optional.of(moving(job)))
                ? new MoveResult.Ended()
                : result;
    }

    private MoveResult perform(Job job, String node, Options options, Consumer<Reason> warnings)
            throws OperatorException {
        MoveActivities activities = context().activities();
        if (node.equals(Job.STORAGE) && options.nohup()) {
            started.orElseThrow().relays().free(job.id());
        }
        MoveProgress progress = activities.beginJob(
                job.id(),
                new ProcessKey(context().self(), job.firstPid()),
                context().self(),
                node,
                options.cause(),
                options.timing());
        MoveResult result = new MoveResult.Ended();
        try (JobDestination destination = destination(job, node, options);
                JobPreflight preflight = new JobPreflight(context(), job, options, Optional.of(destination))) {
            records.removeOld();
            if (!handovers().awaitResume(job.id())) {
                throw new JobRefused(
                        Obstacle.BUSY,
                        "job " + job.label()
                                + " is paused until another part has its file locks again; try again later");
            }
            result = new JobMove(context(), handovers(), job, destination, preflight, progress).perform(warnings);
        } catch (IOException | RuntimeException e) {
            result = new MoveResult.Refused(List.of(failure(job, e)));
        } finally {
            if (result instanceof MoveResult.Refused) {
                activities.forget(progress); // a drain asks many nodes, again and again
            }
            progress.finish(result);
        }
        if (result.succeeded() && !node.equals(Job.STORAGE)) {
            context().estimate().addMove(MoveEstimate.Subject.JOB, progress.figures());
        }
        return result;
    }

    @Override
    public <T> Optional<T> beforeFreeze(Job job, Supplier<T> action) {
        return context()
                .activities()
                .of(job.firstPid())
                .filter(move -> move.isOfJob(job.id()))
                .flatMap(move -> move.beforePause(action));
    }

    @Override
    public List<OpenMove> openMoves() {
        return open().filter(handover ->
                        handover.copy().exists() && !handover.record().isCheckpoint() && !handover.isPaused())
                .map(handover ->
                        new OpenMove(handover.record().job(), handover.record().peer(), handover.doubt()))
                .toList();
    }

    @Override
    public void resolve(String jobId, boolean resumes) throws OperatorException {
        Handover handover = handovers()
                .ofJob(jobId)
                .filter(found -> !found.isAttended() && found.doubt().isPresent())
                .orElseThrow(() -> new OperatorException(
                        "not-in-doubt",
                        "job " + jobId + " is not in doubt on " + context().self()));
        try {
            if (resumes && handover.record().state().isOfOldHome()) {
                started.orElseThrow().routes().skipNewCopy(handover.record());
            }
            handover.resolve(resumes);
        } catch (IOException | RuntimeException e) {
            throw new OperatorException("in-doubt", "job " + jobId + " stays frozen: " + Failures.describe(e));
        }
    }

    @Override
    public OptionalInt waitStatus(Job job) {
        return records.arrivalOf(job).map(records::waitStatus).orElse(OptionalInt.empty());
    }

    @Override
    public Optional<Path> statusFile(Job job) {
        return records.arrivalOf(job).map(arrival -> records.statusFile(arrival.moveId()));
    }

    @Override
    public Map<String, String> scratchDirectories(Job job) {
        return started.filter(_ -> job.keeperPid() != 0)
                .flatMap(_ -> records.arrivalOf(job))
                .map(arrival -> arrival.scratchPlaces(context().home().scratchDirectories()))
                .orElse(Map.of());
    }

    @Override
    public Optional<String> abandonedScratch(Job job, String directory) {
        if (job.keeperPid() == 0) {
            return Optional.of(directory).filter(_ -> !records.isRebuiltInPlace(job));
        }
        return records.arrivalOf(job).filter(MoveRecord::isInPlace).isPresent()
                ? Optional.of(directory)
                : Optional.ofNullable(scratchDirectories(job).get(directory));
    }

    @Override
    public void removeTree(Job job, String path) {
        JobUser user = records.arrivalOf(job).map(MoveRecord::user).orElse(new JobUser(job.uid(), NO_GROUP, List.of()));
        try (UserAgent agent = context().agentOf(user, 0)) {
            agent.removeTree(path);
        }
    }

    @Override
    public Optional<String> openingObstacle(Job job, List<FileOpening> files) throws IOException {
        return JobInspection.of(context(), job).openingObstacle(files);
    }

    @Override
    public Set<String> relayedJobs() {
        return pumps.relayedJobs();
    }

    @Override
    public void freeRelayedJobs(Predicate<String> isMeant) {
        pumps.freeJobs(isMeant);
    }

    @Override
    public boolean isOfShutdown(int signal, int senderPid, boolean isFromOwner) {
        return started.orElseThrow().shutdown().mayHaveSent(signal, senderPid, isFromOwner);
    }

    @Override
    public boolean owns(int pid) {
        return networks.owns(pid)
                || guards.all().stream()
                        .anyMatch(record ->
                                record.guard().pid() == pid && record.guard().exists())
                || pumps.find(pump -> pump.process().pid() == pid).stream()
                        .anyMatch(pump -> pump.process().exists())
                || (open().findAny().isPresent() || !jobsByStub.isEmpty())
                        && ProcessId.lineOf(pid)
                                .anyMatch(process -> open().anyMatch(handover -> handover.claims(process))
                                        || jobsByStub.containsKey(process));
    }

    @Override
    public Optional<String> jobOfStub(int pid) {
        return jobsByStub.isEmpty() ? Optional.empty() : Optional.ofNullable(jobsByStub.get(ProcessId.of(pid)));
    }

    /** Waits up to 30 s for moves in progress, because their jobs would stay frozen until the next runtime starts. */
    @Override
    public void close() {
        started.ifPresent(parts -> parts.shutdown().noteRuntimeStop());
        ShutdownSignals.endIfMachineStops(jobsByStub.keySet());
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (open().anyMatch(handover -> handover.doubt().isEmpty() && !handover.isPaused())
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        started.ifPresent(parts -> parts.routes().close());
    }
}
