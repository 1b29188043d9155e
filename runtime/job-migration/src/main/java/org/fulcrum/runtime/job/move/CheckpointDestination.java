package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.increment.JobIncrements;
import org.fulcrum.runtime.job.increment.PageIndex;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.protection.GuardRecord;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.CheckpointDraft;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;

/**
 * The next checkpoint of a protected job, as the destination of a move without a commit. Rounds store the changed
 * memory while the job runs. In the pause, the guard begins an undo log, and the rest goes into buffers. The previous
 * checkpoint counts until {@link #complete}. The parts of a multi-node job take these steps together.
 */
public final class CheckpointDestination extends ImageDestination {
    /** Max time by which a checkpoint is overdue while it waits for a better moment. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(5);

    private final GuardRecord record;
    private final Guard guard;
    private final CheckpointPeers peers;
    private final CheckpointHome home;
    private final int position;
    private final boolean hasPeers;
    private final JobIncrements increments;
    private final boolean canWait;
    private @Nullable CheckpointDraft files;
    private long offeredBytes;
    private long frozenMillis;

    /** The labels of the parts whose checkpoint this node knows to be complete. */
    private List<StoredJob> committed = List.of();

    /** Whether the increments describe the files of the present label. */
    private boolean hasValidIncrements = true;

    /** Checks the checkpoint directory. */
    public CheckpointDestination(JobContext context, Job job, GuardRecord record, CheckpointPeers peers)
            throws IOException {
        super(context, job);
        this.record = record;
        guard = context.guards().connect(record);
        this.peers = peers;
        home = peers.leader().orElse(homeOf(record));
        position = job.position();
        hasPeers = job.hasPeers();
        increments = context.increments().take(record.keeper(), home.image());
        long ageMillis = System.currentTimeMillis() - Math.max(record.checkpointMillis(), job.startedMillis());
        canWait = guard.state().isProtected()
                && job.protection().stream().anyMatch(wish -> ageMillis < wish.intervalMillis() + MAX_DELAY.toMillis());
    }

    /** Describes the copy of a job or of its first part. */
    public static CheckpointHome homeOf(GuardRecord record) {
        return new CheckpointHome(record.moveId(), record.image(), record.epoch());
    }

    @Override
    public String name() {
        return Job.CHECKPOINT;
    }

    @Override
    public boolean leavesJobAtHome() {
        return true;
    }

    @Override
    public boolean canWait() {
        return canWait;
    }

    /** The daemons of other nodes would report the owners of these mailboxes as ended after a restart. */
    @Override
    public List<Reason> check(Examination running) {
        return hasPeers && running.inventory().files().stream().anyMatch(file -> file.has(UsedFile.Use.MAILBOX))
                ? List.of(Obstacle.UNPROTECTED.blocker(
                        "it uses DiCOM, which a checkpoint of several nodes cannot contain; let its MPI use TCP"))
                : super.check(running);
    }

    /** In the pause, a full disk fails the checkpoint soon enough. */
    @Override
    public List<Reason> offer(Job job, JobUser user, Reservation.Cpu cpu, long bytes) {
        offeredBytes = bytes;
        return super.offer(job, user, cpu, files == null ? Math.max(0, bytes - increments.storedBytes()) : 0);
    }

    @Override
    public void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException {
        MoveRecord move = handover.record();
        Draft draft = beginDraft(
                position == 0 ? open(home.image()) : open(home.image()).ofPart(position), move, preflight, progress);
        if (position != 0) {
            draft.directory().createForPart();
        }
        boolean unusedWhole = guard.sync(); // so the pause need not wait for the job's earlier writes
        hasValidIncrements = false;
        files = new CheckpointDraft(draft.directory(), home.epoch(), context.agentOf(move.user(), 0));
        Supplier<Set<Integer>> members = () -> context.home().members(move.job());
        long trackedBytes = increments.storeRounds(
                files.pages(), JobPrecopy.largeProcesses(context, preflight, handover, progress.timing()), members);
        files.image().prepare(Math.max(0, offeredBytes - Math.max(trackedBytes, increments.storedBytes())));
        awaitPeers(); // the memory changes while this part waits for a slower one
        increments.fillBuffers(files.pages(), members);
    }

    @Override
    public void awaitPeers() throws IOException {
        List<Reason> unusedBlockers = peers.meet(List.of(), false);
    }

    @Override
    public List<Reason> shareBlockers(List<Reason> own) throws IOException {
        return peers.meet(own, true);
    }

    @Override
    public HeadStart headStart(Examination frozen) {
        return increments.headStart(frozen);
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        CheckpointDraft begun = Objects.requireNonNull(files);
        frozenMillis = System.currentTimeMillis();
        beginLog(begun.number());
        beginImage(begun.image(), job);
        meetInPause(); // no part may change a file before all parts have noted its version
        PageIndex index = increments.storeRest(begun.pages(), job, progress);
        if (!index.files().isEmpty()) {
            begun.image().writeRecord(PageIndex.ENTRY, NumberedCodec.encode(index));
        }
        job.writeTo(begun.image(), relays, progress);
    }

    /** The log must begin after all parts have flushed their files, and before any part reports its open files. */
    private void beginLog(long number) throws IOException {
        requireWhole(position == 0 || guard.follow(home.moveId()));
        meetInPause();
        requireWhole(position != 0 || guard.beginLog(number));
        meetInPause();
        context.reached(JobFaultPoint.JOB_LOG_BEGUN);
        if (position != 0) {
            boolean unusedWhole = guard.beginLog(number); // only the first guard knows the cause of a failure
        }
    }

    private void meetInPause() throws IOException {
        List<Reason> unusedBlockers = peers.meet(List.of(), true);
    }

    private void requireWhole(boolean isWhole) throws JobRefused {
        if (!isWhole) {
            throw new JobRefused(Obstacle.UNPROTECTED, guard.state().cause());
        }
    }

    /**
     * Makes the image the job's checkpoint, while the job runs again. Returns the number of bytes that it has written.
     */
    public long complete() throws IOException {
        CheckpointDraft written = Objects.requireNonNull(files);
        long number = written.number();
        StoredJob.Checkpoint facts =
                new StoredJob.Checkpoint(number, number, store.rules().lease().toMillis(), 0);
        StoredJob label = labelOf(
                true,
                frozenMillis,
                written.image().finish(),
                List.of(facts),
                increments.finish(written.pages(), number));
        context.reached(JobFaultPoint.JOB_CHECKPOINT_WRITTEN);
        if (position != 0) {
            draft().directory().syncForPart();
            requireWhole(guard.syncForCommit());
        }
        commit(label, written);
        written.close();
        CheckpointFiles all = draft().directory().checkpointFiles();
        all.removeUnused(facts);
        all.removePageFilesBut(home.epoch(), label.pageFiles());
        increments.rest();
        hasValidIncrements = true;
        return committed.stream().mapToLong(CheckpointDestination::newBytesOf).sum();
    }

    /** The files stay unless the commit has certainly failed. */
    private void commit(StoredJob own, CheckpointDraft written) throws IOException {
        committed = List.of(own);
        written.setKept(position != 0);
        try {
            peers.commit(own, label -> writeLabel(label, written));
        } catch (CheckpointPeers.NotCommitted e) {
            written.setKept(false);
            throw e;
        } catch (JobRefused e) {
            requireWhole(guard.sync()); // only the first guard knows why the log has ended
            throw e;
        }
        context.guards()
                .noteCheckpoint(
                        record.moveId(),
                        frozenMillis,
                        committed.stream().mapToLong(StoredJob::fileBytes).sum());
    }

    /** A node that takes the lease later removes the draft of the label first. */
    private void writeLabel(StoredJob label, CheckpointDraft written) throws IOException {
        try {
            draft().directory().writeLabel(label, store.keys().current(), () -> {
                if (!guard.syncForCommit()) {
                    throw new IllegalStateException(guard.state().cause());
                }
                written.setKept(true);
            });
        } catch (IOException | RuntimeException e) {
            throw written.isKept()
                    ? new IOException(Failures.describe(e), e)
                    : new CheckpointPeers.NotCommitted(Failures.describe(e));
        }
        requireWhole(guard.protect());
        committed = Stream.concat(Stream.of(label), label.parts().stream()).toList();
    }

    private static long newBytesOf(StoredJob label) {
        return label.seal().fileBytes()
                + label.pageFiles().stream()
                        .filter(file -> file.number() == label.imageNumber())
                        .mapToLong(file -> file.seal().fileBytes())
                        .sum();
    }

    /** Returns what the parts would miss of their local files after a restart. Must follow {@link #complete}. */
    public List<Reason> restartWarnings() {
        return committed.stream()
                .flatMap(label -> label.restartWarnings().stream())
                .map(Obstacle.SCRATCH::warning)
                .toList();
    }

    /** Returns the id under which the freeze was recorded; empty before that. */
    public Optional<String> moveId() {
        return begunDraft().map(draft -> draft.record().moveId());
    }

    @Override
    public JobHandover commit(MoveRecord handedOver) {
        throw new IllegalStateException("the job stays at its home");
    }

    @Override
    public String causeOf(Throwable failure) {
        return "the checkpoint could not be written: " + Failures.describe(failure);
    }

    @Override
    public void finish(MoveRecord last) {}

    @Override
    public void close() {
        if (hasValidIncrements) {
            context.increments().putBack(record.keeper(), home.image(), increments);
        } else {
            increments.close();
        }
        try {
            Optional.ofNullable(files).ifPresent(CheckpointDraft::close);
        } finally {
            super.close();
        }
    }
}
