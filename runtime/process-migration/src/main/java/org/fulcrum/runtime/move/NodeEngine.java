package org.fulcrum.runtime.move;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.core.residency.ResidencyMachine;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.guest.GuestRestraint;
import org.fulcrum.runtime.linux.body.KernelProbe;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.files.UserFiles;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.MailLane;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.mailbox.PostOffice;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.process.HostEvents;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.DeputyChanges;
import org.fulcrum.runtime.move.steps.Examination;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.move.steps.FileComparisons;
import org.fulcrum.runtime.move.steps.MoveActivities;
import org.fulcrum.runtime.move.steps.MoveContext;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.move.steps.Moves;
import org.fulcrum.runtime.move.steps.Recovery;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.wire.StreamServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine of a real node. Each move runs on its own thread. All other methods run on the caller's thread. */
public final class NodeEngine<J extends JobEngine> implements Engine {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEngine.class);

    private final EngineSettings settings;
    private final StreamServer server;
    private final GuestBodies guestBodies;
    private final FileHashes hashes;
    private final FileComparisons fileComparisons;
    private final Admission admission;
    private final Optional<WarmUp> warmUp;
    private final Mailboxes mailboxes;

    private final PostOffice postOffice;
    private final ManagedProcesses processes;

    private final EngineStop engineStop;
    private final Examination examination;
    private final MovePerformer performer;
    private final J jobMoves;
    private final MoveActivities activities = new MoveActivities(this::notifyListener);
    private final MoveEstimate estimate;
    private volatile Consumer<Engine> changeListener = e -> {};
    private volatile Consumer<ProcessKey> descendantListener = key -> {};
    private volatile BiConsumer<String, MoveResult> moveListener = (cause, result) -> {};
    private volatile Consumer<EndedMove> endedMoveListener = move -> {};

    private NodeEngine(
            EngineSettings settings,
            Peers peers,
            Credentials credentials,
            boolean protectsAll,
            JobEngine.Factory<J> jobs)
            throws IOException {
        this.settings = settings;
        estimate = new MoveEstimate(settings.nodeName());
        Path programs = settings.programDirectory();
        Path vessel = NativePrograms.unpack("fulcrum-vessel", programs);
        requireFeatures(KernelProbe.probe(settings.kernelHide(), vessel));
        KernelFeatures.logLacking(settings.kernelHide());
        server = new StreamServer(
                InetAddress.getByName(settings.streamAddress()), settings.streamPort(), credentials, protectsAll);
        mailboxes = new Mailboxes(settings.runDirectory(), settings.nodeName(), settings.site());
        hashes = new FileHashes(settings.stateDirectory());
        fileComparisons = new FileComparisons(hashes, peers, settings.site());
        FaultPoints faults = new FaultPoints(settings.runDirectory());
        guestBodies = new GuestBodies(server, hashes, vessel, mailboxes, faults::reached, this::notifyListener);
        admission = new Admission(settings, guestBodies, server::port, NodeMemory::availableBytes);
        Journal journal = new Journal(settings.runDirectory());
        MoveContext context = new MoveContext(journal, faults, mailboxes, hashes, server, guestBodies.promises());
        processes = new ManagedProcesses(
                settings.nodeName(), journal, mailboxes, this::notifyListener, key -> descendantListener.accept(key));
        IntFunction<CompletableFuture<MoveResult>> bringHome = pid -> move(
                pid,
                settings.nodeName(),
                MoveOrder.PLAIN.withTiming(MoveTiming.AT_ONCE),
                processes.isPrivileged(pid),
                MoveCause.HOMECOMING);
        engineStop = new EngineStop(processes, guestBodies, bringHome);
        HostEvents hostEvents = new HostEvents(
                processes,
                (process, kind) -> kind == HomecomingCause.Kind.HOST_STOPS
                        ? engineStop.forceHome(process)
                        : bringHome.apply(process.pid()));
        Recovery recovery = new Recovery(context, processes, hostEvents);
        examination = new Examination(settings, peers, estimate, fileComparisons, processes::awayCount);
        Moves moves = new Moves(context, settings.streamAddress(), hostEvents);
        performer = new MovePerformer(moves, examination, recovery, processes);
        jobMoves = jobs.create(
                settings,
                context,
                admission,
                processes,
                estimate,
                activities,
                new DeputyChanges(context, processes, recovery),
                pid -> move(
                        pid, settings.nodeName(), MoveOrder.PLAIN, processes.isPrivileged(pid), MoveCause.HOMECOMING));
        recovery.run(); // a recovered body may ask to come home at once, which needs the performer
        postOffice = new PostOffice(
                settings.nodeName(), settings.streamAddress(), mailboxes, server, new MailRoutes(peers, processes));
        warmUp = settings.warmUp()
                ? Optional.of(WarmUp.start(
                        hashes,
                        vessel,
                        NativePrograms.unpack("fulcrum-idler", programs),
                        settings.runDirectory().resolve("warm-up"),
                        credentials.enabled()))
                : Optional.empty();
    }

    private static void requireFeatures(List<KernelFeature> lacking) throws IOException {
        for (KernelFeature feature : lacking) {
            if (feature.need() == KernelFeature.Need.REQUIRED) {
                throw new IOException("this kernel lacks " + feature.describe());
            }
        }
    }

    /** Starts the engine and opens its stream port. With {@code protectsAll}, all pages and messages are encrypted. */
    public static <J extends JobEngine> NodeEngine<J> start(
            EngineSettings settings,
            Peers peers,
            Credentials credentials,
            boolean protectsAll,
            JobEngine.Factory<J> jobs)
            throws IOException {
        return new NodeEngine<>(settings, peers, credentials, protectsAll, jobs);
    }

    /** Returns the moves of whole jobs. */
    public J jobMoves() {
        return jobMoves;
    }

    /** Returns the stream port. */
    public StreamServer streamServer() {
        return server;
    }

    @Override
    public ProcessKey register(int pid, int callerUid, ProcessTerms.Change terms) throws OperatorException {
        return processes.register(pid, callerUid, terms);
    }

    @Override
    public MailboxLocation locateMailbox(MailboxQuery query) {
        return postOffice.answer(query);
    }

    @Override
    public List<MailLane> mailLanes() {
        return postOffice.lanes();
    }

    @Override
    public List<RankReading> ranks(Predicate<ProcessKey> isWanted) {
        return postOffice.ranks(isWanted);
    }

    @Override
    public Path mailboxDirectory(int pid) throws OperatorException {
        ManagedProcess process = processes.get(pid);
        try {
            return mailboxes.userDirectory(process.uid(), process.gid());
        } catch (IOException e) {
            throw new OperatorException(
                    "no-mailboxes", "cannot create the mailbox directory of process " + pid + ": " + e.getMessage());
        }
    }

    @Override
    public ProcessTerms changeTerms(int pid, int callerUid, ProcessTerms.Change change) throws OperatorException {
        return processes.changeTerms(pid, callerUid, change);
    }

    @Override
    public List<ProcessStatus> homeProcesses() {
        return processes.snapshot();
    }

    @Override
    public Optional<ProcessStatus> homeProcess(int pid) {
        return processes.snapshotOf(pid);
    }

    @Override
    public List<GuestProcess> guests() {
        return guestBodies.guests().stream()
                .map(body -> new GuestProcess(body.key(), body.localPid(), body.calls()))
                .toList();
    }

    @Override
    public Verdict explain(int pid, Optional<String> node, boolean measures) throws OperatorException {
        return examination.verdict(processes.get(pid), node, activities.complete(MoveTiming.DEFAULT), measures);
    }

    @Override
    public String cancel(int pid, String by, boolean isOperator) throws OperatorException {
        return activities.cancel(pid, by, isOperator);
    }

    @Override
    public void setReadings(Function<String, NodeReading> readings) {
        estimate.setReadings(readings);
    }

    @Override
    public void setLimits(Supplier<MoveLimits> limits) {
        activities.setLimits(limits);
    }

    @Override
    public void restrain(ProcessKey guest, GuestRestraint restraint) {
        guestBodies.restrain(guest, restraint);
    }

    @Override
    public int arrivingGuests() {
        return guestBodies.arrivingCount();
    }

    @Override
    public boolean isPrivileged(int pid) {
        return processes.isPrivileged(pid);
    }

    @Override
    public long missingFileBytes(int pid, String node) {
        try {
            return fileComparisons.compare(processes.get(pid), node, false).missingBytes();
        } catch (OperatorException ended) {
            return 0;
        }
    }

    @Override
    public FileIdentity.Match compareFile(SiteUser user, FileIdentity file) {
        return new UserFiles(hashes, mailboxes.users().forFiles(user)).compare(file);
    }

    @Override
    public CpuFeatures cpuNeeds(int pid) throws OperatorException {
        return examination.neededFeatures(processes.get(pid));
    }

    @Override
    public CompletableFuture<MoveResult> move(int pid, String node, MoveOrder order) {
        return move(pid, node, order, isPrivileged(pid), order.cause());
    }

    @Override
    public CompletableFuture<MoveResult> moveUnprivileged(int pid, String node, MoveOrder order) {
        return move(pid, node, order, false, order.cause());
    }

    private CompletableFuture<MoveResult> move(
            int pid, String node, MoveOrder order, boolean privileged, MoveCause cause) {
        boolean mustLeave = order.motive().isPresent() && !cause.isForSpeed();
        ManagedProcess process;
        try {
            process = processes.get(pid);
            if (privileged && mustLeave && process.away() != null && !node.equals(settings.nodeName())) {
                return move(pid, settings.nodeName(), order); // only an administrator may choose another host
            }
            engineStop.beginMove(process, node);
            // Must follow beginMove: the move of a job first claims a process, and then checks that it is at home.
            if (!node.equals(settings.nodeName()) && jobMoves.owns(pid)) {
                process.endMove();
                return refused("not-now", process(pid) + " cannot be moved now: its whole job is migrating");
            }
            process.setPrivilegedAtOrder(privileged);
        } catch (OperatorException e) {
            return refused(e.code(), String.valueOf(e.getMessage()));
        } catch (ResidencyMachine.AlreadyThereException e) {
            return refused(Finding.THERE_ALREADY.code(), String.valueOf(e.getMessage()));
        } catch (ResidencyMachine.OrderRefusedException e) {
            return refused("not-now", process(pid) + " cannot be moved now: " + e.getMessage());
        }
        String why = order.motive().map(MoveOrder.Motive::reason).orElse("");
        MoveProgress progress = activities.begin(process.key(), process.node(), node, why, cause, order.timing());
        CompletableFuture<MoveResult> result = new CompletableFuture<>();
        ManagedProcess moving = process;
        try {
            Thread.ofPlatform().daemon().name("move " + process.key()).start(() -> {
                MoveResult outcome = performer.perform(moving, node, progress, order);
                try {
                    report(moving, progress, order, cause, outcome);
                } finally {
                    result.complete(outcome);
                }
            });
        } catch (OutOfMemoryError noThread) {
            process.endMove();
            MoveResult outcome = new MoveResult.RolledBack(Reason.blocker("internal", Failures.describe(noThread)));
            progress.finish(outcome);
            result.complete(outcome);
        }
        return result;
    }

    private void report(
            ManagedProcess process, MoveProgress progress, MoveOrder order, MoveCause cause, MoveResult outcome) {
        progress.finish(outcome);
        if (outcome.succeeded()) {
            estimate.addMove(MoveEstimate.Subject.PROCESS, progress.figures());
        }
        Activity activity = progress.snapshot();
        LOG.info(
                outcome.succeeded() ? LogEvent.MOVE_DONE : LogEvent.MOVE_FAILED,
                "{} -> {}: {}",
                process.key(),
                activity.to(),
                outcome.describe());
        moveListener.accept(cause.word(), outcome);
        endedMoveListener.accept(new EndedMove(activity, order, process.snapshot(), cause == MoveCause.HOMECOMING));
    }

    private String process(int pid) {
        return "process " + settings.nodeName() + ":" + pid;
    }

    private static CompletableFuture<MoveResult> refused(String code, String text) {
        return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(Reason.blocker(code, text))));
    }

    @Override
    public Reservation.Reply reserve(Reservation.Request request) {
        return admission.answer(request);
    }

    @Override
    public void setGuestRefusal(Optional<String> reason) {
        admission.setGuestRefusal(reason);
    }

    @Override
    public void setGuestCheck(Function<Reservation.Request, Optional<String>> check) {
        admission.setGuestCheck(check);
    }

    @Override
    public List<Activity> activities() {
        return activities.list();
    }

    @Override
    public void onChange(Consumer<Engine> newListener) {
        changeListener = newListener;
    }

    @Override
    public void onNewDescendant(Consumer<ProcessKey> newListener) {
        descendantListener = newListener;
    }

    @Override
    public void onMoveEnd(BiConsumer<String, MoveResult> newListener) {
        moveListener = newListener;
    }

    @Override
    public void onEndedMove(Consumer<EndedMove> newListener) {
        endedMoveListener = newListener;
    }

    @Override
    public long forwardedCalls() {
        return processes.forwardedCalls();
    }

    @Override
    public long lostProcesses() {
        return processes.lostCount();
    }

    private void notifyListener() {
        changeListener.accept(this);
    }

    @Override
    public void stop(boolean ownStayAway) {
        warmUp.ifPresent(WarmUp::close);
        activities.hurryAll();
        jobMoves.close();
        admission.setGuestRefusal(Optional.of(settings.nodeName() + " is stopping"));
        engineStop.run(ownStayAway);
        processes.close();
        postOffice.close();
        server.close();
        guestBodies.close();
        hashes.close();
    }
}
