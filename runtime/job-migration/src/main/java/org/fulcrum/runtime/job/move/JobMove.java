package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.PauseState;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.InPlace;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.holding.CallerStreams;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The move of a job, at its old home: examine, record, freeze, capture, write, commit. */
public final class JobMove {
    private static final Logger LOG = LoggerFactory.getLogger(JobMove.class);
    private static final int MAX_FREEZES = 10;
    private static final long RETRY_NANOS = 50_000_000;

    private final JobContext context;
    private final Handovers handovers;
    private final Job job;
    private final JobDestination destination;
    private final JobPreflight preflight;
    private final MoveProgress progress;
    private boolean hasResumed;
    private List<Reason> frozenReasons = List.of();
    private long fileBytes;
    private List<ScratchEntry> nodeScratch = List.of();
    private Runnable removeOriginals = () -> {};

    /** Prepares the move. */
    public JobMove(
            JobContext context,
            Handovers handovers,
            Job job,
            JobDestination destination,
            JobPreflight preflight,
            MoveProgress progress) {
        this.context = context;
        this.handovers = handovers;
        this.job = job;
        this.destination = destination;
        this.preflight = preflight;
        this.progress = progress;
    }

    /** Carries out the move. {@code warnings} receives the warnings about a job that has left. */
    public MoveResult perform(Consumer<Reason> warnings) throws IOException, OperatorException {
        Verdict verdict = preflight.verdict(true, false);
        List<Reason> blockers = blockers(verdict.reasons());
        if (!blockers.isEmpty()) {
            return new MoveResult.Refused(blockers);
        }
        if (releasesLocks(preflight.hasSharedLocks())) {
            new PartPauses(context, handovers).requirePossible(job, destination);
        }
        Handover handover = handovers.begin(firstRecord());
        MoveResult failure = attempt(handover);
        JobHandover end = handovers.awaitEnd(handover);
        destination.finish(handover.record());
        if (end == JobHandover.KEPT) {
            context.keptFiles().drop(handover.record().image());
            return failure;
        }
        warningsOf(verdict.reasons(), frozenReasons).forEach(warnings);
        if (!hasResumed) {
            progress.programResumed();
        }
        MoveCost cost = progress.cost();
        return new MoveResult.Moved(new MoveCost(
                cost.from(), cost.to(), cost.bytes() + fileBytes, cost.totalMillis(), cost.frozenMillis()));
    }

    private boolean releasesLocks(boolean hasSharedLocks) {
        return hasSharedLocks && job.hasPeers() && !destination.staysOnNode();
    }

    /** Returns the entries that the image has from the node's own scratch directories. */
    public List<ScratchEntry> nodeScratch() {
        return nodeScratch;
    }

    /** Returns the result that counts if the job stays. Only the handover knows whether it does. */
    private MoveResult attempt(Handover handover) {
        try {
            new JobFreeze(context, handover).gather();
            preflight.awaitMoment(progress);
            progress.failIfCancelled();
            progress.phase(MovePhase.BUILD);
            destination.begin(handover, preflight, progress);
            JobParticipants.of(context, handover.record()).run(JobParticipant::beforeFreeze);
            List<Reason> blockers = freezeUntilSteady(handover);
            if (!blockers.isEmpty()) {
                return new MoveResult.Refused(blockers);
            }
            if (destination.leavesJobAtHome()) {
                progress.programResumed();
                return new MoveResult.Moved(progress.cost());
            }
            reportCommit(handover);
            return rolledBack(destination.name() + " has discarded its copy of the job");
        } catch (MoveFailed e) {
            return e.processEnded() ? new MoveResult.Ended() : progress.rolledBack(e.reason());
        } catch (JobRefused e) {
            return new MoveResult.Refused(List.of(e.reason()));
        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("the move of job {} has failed", job.id(), e);
            return rolledBack(destination.causeOf(e));
        } finally {
            destination.stop();
            handovers.finish(handover);
        }
    }

    /** Returns the blockers of the last freeze; none after the commit. */
    private List<Reason> freezeUntilSteady(Handover handover) throws IOException, MoveFailed {
        for (int attempt = 1; ; attempt++) {
            List<Reason> blockers = freezeAndHandOver(handover);
            if (attempt == MAX_FREEZES || blockers.stream().noneMatch(JobPreflight::isBusy)) {
                return blockers;
            }
            handover.copy().resume(context.deputies()::resume);
            LockSupport.parkNanos(attempt * RETRY_NANOS);
        }
    }

    private List<Reason> freezeAndHandOver(Handover handover) throws IOException, MoveFailed {
        preflight.awaitMoment(progress);
        destination.awaitPeers();
        progress.failIfCancelled();
        progress.phase(MovePhase.FREEZE);
        progress.programFrozen();
        try (JobFreeze freeze = new JobFreeze(context, handover)) {
            Set<Integer> members = freeze.freeze();
            if (!ProcFs.isAlive(job.firstPid(), job.firstStartTicks())) {
                throw new MoveFailed("ended", "the job has ended", true);
            }
            context.reached(JobFaultPoint.JOB_FROZEN);
            Examination found = preflight.examineFrozen(members, freeze.mainThreads());
            try {
                frozenReasons = found.reasons();
                List<Reason> blockers = destination.shareBlockers(blockers(frozenReasons));
                if (!blockers.isEmpty()) {
                    return blockers;
                }
                FrozenJob frozen =
                        FrozenJob.capture(preflight.agent(), found, freeze.members(), destination.headStart(found));
                blockers = offer(members, frozen);
                if (blockers.isEmpty()) {
                    handOver(handover, freeze, frozen);
                }
                return blockers;
            } finally {
                preflight.release(found);
            }
        }
    }

    private void handOver(Handover handover, JobFreeze freeze, FrozenJob frozen) throws IOException, MoveFailed {
        if (!destination.staysOnNode()) {
            handover.pause().noteFrozen(destination.isStorage());
        }
        try {
            write(handover, frozen);
            nodeScratch = context.neighbours().sharesScratch(job) ? frozen.writtenScratch() : List.of();
            if (!destination.leavesJobAtHome()) {
                preflight.options().beforeCommit().run();
                new PartPauses(context, handovers)
                        .prepareCommit(
                                handover,
                                destination,
                                releasesLocks(frozen.examination().hasSharedLocks()));
                commit(handover, freeze, frozen);
            }
        } catch (IOException | MoveFailed | RuntimeException | Error e) {
            if (!handover.pause().enter(PauseState.Stage.RUNNING)) { // another part relies on this freeze
                freeze.leaveWaiting();
            }
            throw e;
        }
    }

    private List<Reason> offer(Set<Integer> members, FrozenJob frozen) throws IOException {
        progress.captured(frozen.processes());
        progress.jobMeasured(frozen.memoryBytes(), frozen.pageBytes());
        Optional<Reason> tooLarge = preflight.memoryBlocker(frozen);
        return tooLarge.isPresent()
                ? List.of(tooLarge.get())
                : blockers(preflight.offer(
                        members,
                        frozen.pageBytes()
                                + Math.max(
                                        0, preflight.fileBytes(frozen.examination()) - destination.earlyFileBytes())));
    }

    private void write(Handover handover, FrozenJob frozen) throws IOException {
        progress.phase(MovePhase.STREAM);
        preflight.transfer(frozen, startRelays(handover.record(), frozen.examination()), progress::bytesDone);
        context.reached(JobFaultPoint.JOB_SENT);
        destination.awaitPrepared();
    }

    private void commit(Handover handover, JobFreeze freeze, FrozenJob frozen) throws IOException, MoveFailed {
        Examination found = frozen.examination();
        if (destination.isStorage() && LateSignals.haveArrived(freeze.members())) {
            throw new MoveFailed(Obstacle.BUSY.code(), "the job has got a signal while it was stored; try again");
        }
        boolean isInPlace = destination.staysOnNode();
        if (isInPlace) {
            context.keptFiles().keep(handover.record().image(), found);
        } else {
            context.resetsOf(handover.record()).prepare(found.inventory().outsideConnections());
        }
        progress.beginCommit();
        JobParticipants.of(context, handover.record()).run(JobParticipant::beforeCommit);
        long pendingSignals = LateSignals.movedWith(job.firstPid(), freeze.members());
        LateSignals.noteCapture(handover.copy(), freeze.members(), found.inventory());
        freeze.leaveWaiting();
        handover.succeed(
                job,
                new MoveRecord.Copy(
                        handover.record().copy().keeper(),
                        frozen.locks(),
                        pendingSignals,
                        nodeScratch,
                        isInPlace ? List.of() : preflight.namedPaths(found),
                        frozen.errorFile(),
                        List.of(),
                        handover.record().copy().boot(),
                        isInPlace ? List.of(InPlace.of(found.inventory().scope())) : List.of(),
                        "",
                        context.mailboxesOf(handover.record())
                                .addressesOf(handover.copy().processes())));
        fileBytes = found.fileBytes(false);
        if (!isInPlace) {
            removeOriginals = found.systemV()::removeOwn;
            context.resetsOf(handover.record())
                    .abort(
                            found.inventory().outsideConnections(),
                            context.networkOf(job).flatMap(PartNetwork::exitPid).stream()
                                    .toList());
        }
    }

    private void reportCommit(Handover handover) throws IOException {
        context.reached(JobFaultPoint.JOB_HANDED_OVER);
        handover.leave();
        JobHandover peer = destination.commit(handover.record());
        hasResumed = peer.runs();
        progress.programResumed();
        if (handover.answer(peer) == JobHandover.LEFT) {
            removeOriginals.run();
        }
    }

    /** Starts the pumps for the streams of this node. Returns all relays of the job. */
    private List<Relay> startRelays(MoveRecord record, Examination found) throws IOException {
        List<Relay> relays = new ArrayList<>(found.relays());
        for (CallerStreams.Stream stream : found.inventory().callerStreams()) {
            relays.add(new Relay(stream.relayId(), context.self(), stream.isInput(), 0, new byte[0]));
            context.pumps()
                    .start(preflight.root(), record.pumpOwner(), relays.getLast(), stream.fd(), OptionalInt.empty());
        }
        return relays;
    }

    /**
     * Returns the warnings from before the freeze, and those of other kinds that only the frozen job has. Only the
     * frozen job shows which connections are reset.
     */
    private static List<Reason> warningsOf(List<Reason> expected, List<Reason> frozen) {
        List<Reason> running = expected.stream()
                .filter(reason -> !Obstacle.RESET.causes(reason))
                .toList();
        Set<String> codes = running.stream().map(Reason::code).collect(Collectors.toSet());
        return Stream.concat(running.stream(), frozen.stream().filter(reason -> !codes.contains(reason.code())))
                .filter(reason -> reason.severity() == Reason.Severity.WARNING && !JobPreflight.isBusy(reason))
                .toList();
    }

    private List<Reason> blockers(List<Reason> reasons) {
        return preflight.options().blockersAmong(reasons);
    }

    private MoveResult rolledBack(String cause) {
        return progress.rolledBack((destination.isStorage() ? Obstacle.STORAGE : Obstacle.TARGET).blocker(cause));
    }

    private MoveRecord firstRecord() {
        String moveId = MoveRecord.newId(job.id());
        ProcessTerms terms = context.managed(job.firstPid())
                .map(process -> process.snapshot().terms())
                .orElse(ProcessTerms.DEFAULT);
        ProcessId keeper = job.keeperPid() == 0 ? ProcessId.NONE : ProcessId.of(job.keeperPid());
        return new MoveRecord(
                moveId,
                JobHandover.FROZEN,
                destination.name(),
                job,
                preflight.agent().user(),
                terms,
                MoveRecord.Copy.of(keeper, List.of()),
                destination.isStorage() ? moveId : "");
    }
}
