package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.ConnectionResets;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.increment.PageFileReader;
import org.fulcrum.runtime.job.protection.RollbackNotes;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.store.AccountGroups;
import org.fulcrum.runtime.job.store.BlockObserver;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.FileVersions;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.RestartPeers;
import org.fulcrum.runtime.job.store.SealedReader;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.DurableFiles;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one job out of the checkpoint directory: admit, record, take the lease, build, commit. */
public final class JobResume {
    private static final Logger LOG = LoggerFactory.getLogger(JobResume.class);

    private final JobContext context;
    private final Handovers handovers;
    private final MoveRecords records;
    private final StoreEntry entry;
    private final StoredJob label;
    private final RestartPeers peers;
    private final List<Reason> warnings = new ArrayList<>();

    /** The work between the taking of the lease and the commit. */
    private interface Preparation {
        void run(Agent root, UserAgent agent, Handover handover) throws IOException;
    }

    /** Prepares the work on an entry. */
    public JobResume(JobContext context, Handovers handovers, MoveRecords records, StoreEntry entry, RestartPeers peers)
            throws JobRefused {
        this.peers = peers;
        this.context = context;
        this.handovers = handovers;
        this.records = records;
        this.entry = entry;
        label = entry.label()
                .orElseThrow(() -> new JobRefused(
                        Obstacle.STORAGE, "job " + entry.jobId() + " cannot resume, because " + entry.problem()));
    }

    /** Lets the job continue on this node. After any other result than a success, the job is still stored. */
    public MoveResult resume(JobStorage.ResumeOptions options, MoveProgress progress)
            throws IOException, OperatorException {
        List<MemoryPromises.Promise> promises = new ArrayList<>();
        try {
            List<Reason> reasons = new ArrayList<>(context.admission()
                    .admitJob(
                            label.memoryBytes(),
                            new Reservation.Cpu(label.processor(), label.withheld(), options.allowsCpuMismatch()),
                            promises::add));
            context.rootBlocker().or(this::refusal).ifPresent(reasons::add);
            if (!Verdict.of(reasons, 0, 0).possible()) {
                return new MoveResult.Refused(reasons.stream()
                        .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                        .toList());
            }
            warnings.addAll(reasons);
            Stream.concat(Stream.of(label), label.parts().stream())
                    .flatMap(part -> part.restartWarnings().stream())
                    .forEach(text -> warnings.add(Obstacle.SCRATCH.warning(text)));
            Optional<Reason> failure =
                    takeOut(presentUser(), (root, agent, handover) -> build(root, agent, handover, options, progress));
            progress.programResumed();
            MoveCost cost = progress.cost();
            return failure.isEmpty()
                    ? new MoveResult.Moved(
                            new MoveCost(
                                    cost.from(),
                                    cost.to(),
                                    label.memoryBytes(),
                                    cost.totalMillis(),
                                    cost.frozenMillis()),
                            warnings)
                    : new MoveResult.Refused(List.of(withRestart(progress.causeOf(failure.get()))));
        } finally {
            promises.forEach(MemoryPromises.Promise::close);
        }
    }

    /** The user must learn of a rollback even if the job then stays stored. */
    private Reason withRestart(Reason failure) {
        String restart = warnings.stream()
                .filter(Obstacle.RESTART::causes)
                .map(Reason::text)
                .collect(Collectors.joining("; "));
        return restart.isEmpty()
                ? failure
                : Reason.blocker(failure.code(), failure.text() + "; its files are already rolled back: " + restart);
    }

    private Optional<Reason> refusal() {
        return context.home().refusal(context.home().withUserName(label.job())).map(Obstacle.REFUSED::blocker);
    }

    private JobUser presentUser() throws IOException {
        JobUser user = AccountGroups.withoutLost(
                label.user(),
                label.accountGroups(),
                AccountGroups.of(label.user().uid()));
        if (!user.equals(label.user())) {
            warnings.add(Obstacle.GROUPS.warning(
                    "the job continues without the groups that its user has lost while it was stored"));
        }
        return user;
    }

    private void build(
            Agent root, UserAgent agent, Handover handover, JobStorage.ResumeOptions options, MoveProgress progress)
            throws IOException {
        // The record exists now. So a drain of this node either refuses the job or sees its move.
        Optional<Reason> refusal = refusal();
        if (refusal.isPresent()) {
            throw new JobRefused(Obstacle.REFUSED, refusal.get().text());
        }
        progress.programFrozen();
        progress.jobMeasured(label.memoryBytes(), label.fileBytes());
        progress.phase(MovePhase.STREAM);
        Set<String> recreated = new HashSet<>();
        if (label.job().isProtected() && label.job().position() == 0) {
            RollbackNotes notes = new JobRestart(context, agent, entry, label)
                    .prepare(handover.record(), options.acceptsChangedFiles(), progress);
            warnings.addAll(notes.warnings());
            recreated.addAll(notes.of(RollbackNotes.Kind.RECREATED));
        }
        for (StoredJob part : label.parts()) { // a changed file must keep the whole job stored
            try (UserAgent reading = new UserAgent(root.fork(0, 0, SIGCHLD), agent.user(), 0);
                    SealedReader reader = context.store()
                            .open(reading, entry.name())
                            .ofPart(part.job().position())
                            .read(part, _ -> {})) {
                checkFiles(agent, reader, options, recreated);
            }
        }
        MoveRecord record = handover.record();
        peers.begin(
                new CheckpointHome(record.moveId(), record.image(), record.job().epoch()));
        BlockObserver observer = bytes -> {
            progress.requireWanted();
            progress.bytesDone(bytes);
        };
        try (UserAgent reading = new UserAgent(root.fork(0, 0, SIGCHLD), agent.user(), 0);
                SealedReader reader = imagesOf(reading)
                        .read(
                                label,
                                bytes -> observer.reached(
                                        label.fileBytes() - label.seal().fileBytes() + bytes))) {
            checkFiles(agent, reader, options, recreated);
            JobParticipants participants = JobParticipants.of(context, handover.record());
            participants.prepareAncestor(root);
            EarlyProcesses.Confinement confinement = keeper -> {
                handover.claim(ProcessId.of(keeper.localPid()));
                participants.run(each -> each.confine(root, keeper));
            };
            try (PageFileReader pages = new PageFileReader(
                    label, reader, new PageFileReader.Place(root, confinement, agent, imagesOf(agent), observer))) {
                new NewCopy(context, records, root, handover, participants)
                        .build(reader, pages, pages::closeCopies, () -> {
                            peers.meet(record.moveId(), progress::requireWanted);
                            if (label.job().hasPeers()
                                    && label.parts().isEmpty()
                                    && peers.leader().isEmpty()) {
                                handover.pause().awaitStoredParts();
                            }
                            beginCommit(progress);
                        });
            }
            handover.copy().resets().read().stream()
                    .map(ConnectionResets::describe)
                    .distinct()
                    .map(Obstacle.RESET::warning)
                    .forEach(warnings::add);
            context.guards().noteCheckpoint(handover.record().moveId(), label.storedMillis(), label.wholeFileBytes());
        }
    }

    private ImageDirectory imagesOf(UserAgent agent) throws JobRefused {
        ImageDirectory directory = context.store().open(agent, imageName());
        return peers.leader().isPresent() ? directory.ofPart(label.job().position()) : directory;
    }

    private String imageName() {
        return peers.leader().map(CheckpointHome::image).orElse(entry.name());
    }

    private void checkFiles(
            UserAgent agent, SealedReader image, JobStorage.ResumeOptions options, Set<String> recreated)
            throws IOException {
        NumberedCodec.decode(FileVersions.class, image.readRecord(FileVersions.ENTRY))
                .check(agent, options.acceptsChangedFiles(), inode -> recreated.contains(Long.toString(inode)))
                .forEach(warnings::add);
    }

    private static void beginCommit(MoveProgress progress) throws IOException {
        try {
            progress.beginCommit();
        } catch (MoveFailed cancelled) {
            throw new IOException(cancelled.getMessage(), cancelled);
        }
    }

    /** Ends the job as if a signal had killed it. Returns why the job is still stored, if it is. */
    public Optional<Reason> end(int signal) throws IOException, OperatorException {
        return takeOut(label.user(), (_, _, handover) -> {
            MoveRecord record = handover.record();
            DurableFiles.force(Files.writeString(records.statusFile(record.moveId()), signal + "\n"));
            handover.succeed(record.job().withPids(0, 0, -1), record.copy());
        });
    }

    /** Returns the cause if the job is still stored. */
    private Optional<Reason> takeOut(JobUser user, Preparation preparation) throws IOException, OperatorException {
        requireUnused();
        StoredJob.Terms terms = label.terms();
        Handover handover = handovers.begin(new MoveRecord(
                MoveRecord.newId(entry.jobId()),
                JobHandover.BUILDING,
                Job.STORAGE,
                label.job().atNextHome(),
                user,
                new ProcessTerms(terms.kind(), terms.automatic(), terms.otherSites()),
                MoveRecord.Copy.of(ProcessId.NONE, List.of()),
                imageName()));
        Reason failure = attempt(handover, preparation);
        JobHandover end = handovers.awaitEnd(handover);
        Runnable tidy = () -> new StoreCleanup(context).tidy(handover.record());
        if (end.runs() && handover.record().job().firstPid() != 0) { // the removal of a large file can take seconds
            Thread.ofPlatform().daemon().name("remove " + entry.name()).start(tidy);
        } else {
            tidy.run();
        }
        return end.runs() ? Optional.empty() : Optional.of(failure);
    }

    /** The lease does not know a directory that somebody has restored from a copy. */
    private void requireUnused() throws JobRefused {
        if (records.lastOf(entry.jobId())
                .filter(last -> last.job().epoch() > label.job().epoch())
                .isPresent()) {
            throw new JobRefused(Obstacle.STORAGE, "job " + entry.jobId() + " has already continued from this image");
        }
    }

    /** Returns the cause that counts if the job stays stored. Only the handover knows whether it does. */
    private Reason attempt(Handover handover, Preparation preparation) {
        String moveId = handover.record().moveId();
        try (Agent root = Agent.start(context.programs());
                UserAgent agent = new UserAgent(
                        root.fork(0, 0, SIGCHLD), handover.record().user(), 0)) {
            if (peers.leader().isPresent()) { // the preparation ends with the commit of the first part
                preparation.run(root, agent, handover);
                handover.leave();
                JobHandover unusedEnd = handover.answer(JobHandover.HANDED_OVER);
                return Obstacle.TARGET.blocker("a process of the part was killed during its restart");
            }
            ImageDirectory directory = context.store().open(agent, entry.name());
            takeLease(directory, moveId);
            context.reached(JobFaultPoint.JOB_TAKEN);
            preparation.run(root, agent, handover);
            handover.leave();
            JobHandover state = handover.record().state();
            Optional<ImageLease> lease = directory.follow(state, moveId);
            context.reached(JobFaultPoint.JOB_RESUMED);
            JobHandover unusedEnd = handover.answer(ImageLease.report(lease, state, moveId));
            return Obstacle.BUSY.blocker("another node has taken job " + entry.jobId() + " meanwhile");
        } catch (JobRefused e) {
            return e.reason();

        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("job {} stays stored", entry.jobId(), e);
            return Obstacle.TARGET.blocker(
                    "job " + entry.jobId() + " cannot resume on " + context.self() + ": " + Failures.describe(e));
        } finally {
            handovers.finish(handover);
        }
    }

    /** Takes the lease from a node that does not answer, too. That node then fails at its commit. */
    private void takeLease(ImageDirectory directory, String moveId) throws JobRefused {
        Optional<ImageLease> present = directory.lease();
        Optional<ImageLease> taken = present.filter(
                        lease -> !context.home().otherNodes().contains(lease.node()))
                .flatMap(lease -> lease.takenBy(moveId, context.self()));
        if (taken.isEmpty() || !directory.change(present.orElseThrow(), taken.get())) {
            throw new JobRefused(
                    Obstacle.BUSY, "job " + entry.jobId() + " is resuming already, or has resumed; see `fulcrum jobs`");
        }
    }
}
