package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.holding.Relay;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.increment.JobIncrements;
import org.fulcrum.runtime.job.increment.PageIndex;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.protection.GuardRecord;
import org.fulcrum.runtime.job.store.CheckpointDraft;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;

/**
 * The next checkpoint of a protected job, as the destination of a move without a commit. Rounds store the changed
 * memory while the job runs. In the pause, the guard begins an undo log, and the rest goes into buffers. The previous
 * checkpoint counts until {@link #complete}.
 */
public final class CheckpointDestination extends ImageDestination {
    private final GuardRecord record;
    private final Guard guard;
    private final JobIncrements increments;
    private @Nullable CheckpointDraft files;
    private long offeredBytes;
    private long frozenMillis;

    /** Whether the increments describe the files of the present label. */
    private boolean hasValidIncrements = true;

    /** Checks the checkpoint directory. */
    public CheckpointDestination(JobContext context, Job job, GuardRecord record) throws IOException {
        super(context, job);
        this.record = record;
        guard = context.guards().connect(record);
        increments = context.increments().take(record.keeper());
    }

    @Override
    public String name() {
        return Job.CHECKPOINT;
    }

    @Override
    public boolean leavesJobAtHome() {
        return true;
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
        Draft draft = beginDraft(record.image(), move, preflight, progress);
        boolean unusedWhole = guard.sync(); // so the pause need not wait for the job's earlier writes
        hasValidIncrements = false;
        files = new CheckpointDraft(draft.directory(), record.epoch(), context.agentOf(move.user(), 0));
        long trackedBytes = increments.storeRounds(
                files.pages(),
                JobPrecopy.largeProcesses(context, preflight, handover, progress.timing()),
                () -> context.home().members(move.job()));
        files.image().prepare(Math.max(0, offeredBytes - Math.max(trackedBytes, increments.storedBytes())));
    }

    @Override
    public HeadStart headStart(Examination frozen) {
        return increments.headStart(frozen);
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        CheckpointDraft begun = Objects.requireNonNull(files);
        frozenMillis = System.currentTimeMillis();
        requireWhole(guard.beginLog(begun.number()));
        PageIndex index = increments.storeRest(begun.pages(), job, progress);
        beginImage(begun.image(), job);
        if (!index.files().isEmpty()) {
            begun.image().writeRecord(PageIndex.ENTRY, NumberedCodec.encode(index));
        }
        job.writeTo(begun.image(), relays, progress);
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
        // A node that takes the lease later removes the draft of the label first.
        draft().directory().writeLabel(label, store.keys().current(), () -> {
            if (!guard.syncForCommit()) {
                throw new IllegalStateException(guard.state().cause());
            }
            written.keep();
        });
        requireWhole(guard.protect());
        context.guards().noteCheckpoint(record.moveId(), frozenMillis, label.fileBytes());
        written.close();
        CheckpointFiles all = draft().directory().checkpointFiles();
        all.removeUnused(facts);
        all.removePageFilesBut(record.epoch(), label.pageFiles());
        increments.rest();
        hasValidIncrements = true;
        return label.seal().fileBytes()
                + label.pageFiles().stream()
                        .filter(file -> file.number() == number)
                        .mapToLong(file -> file.seal().fileBytes())
                        .sum();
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
            context.increments().putBack(record.keeper(), increments);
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
