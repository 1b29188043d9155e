package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.FrozenMember;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.Sharing;
import org.fulcrum.runtime.job.holding.Relay;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.protection.GuardRecord;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;

/**
 * The next checkpoint of a protected job, as the destination of a move without a commit. In the pause, the guard begins
 * an undo log and the image is written. The previous checkpoint counts until {@link #complete}.
 */
public final class CheckpointDestination implements JobDestination {
    private final JobContext context;
    private final GuardRecord record;
    private final Guard guard;
    private final StoreDestination store;
    private @Nullable ImageDirectory directory;
    private @Nullable StoredJob label;
    private long number;
    private String moveId = "";

    /** Checks the checkpoint directory. */
    public CheckpointDestination(JobContext context, Job job, GuardRecord record) throws IOException {
        this.context = context;
        this.record = record;
        guard = context.guards().connect(record);
        store = new StoreDestination(context, job, true);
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
    public boolean isStorage() {
        return true;
    }

    @Override
    public boolean isWaiting() {
        return store.isWaiting();
    }

    @Override
    public Sharing sharing(UserAgent agent) {
        return store.sharing(agent);
    }

    @Override
    public List<Reason> offer(Job job, JobUser user, Reservation.Cpu cpu, long bytes) {
        return store.offer(job, user, cpu, bytes);
    }

    @Override
    public void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException {
        moveId = handover.record().moveId();
        directory = store.begin(record.image(), handover.record(), preflight, progress);
        number = directory.checkpointFiles().nextNumber(record.epoch());
    }

    @Override
    public HeadStart headStart(Examination frozen, List<FrozenMember> members) {
        return HeadStart.NONE;
    }

    @Override
    public long earlyFileBytes() {
        return 0;
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        requireWhole(guard.beginLog(number));
        label = store.write(
                job,
                relays,
                progress,
                List.of(new StoredJob.Checkpoint(
                        number, number, context.store().rules().lease().toMillis(), 0)));
    }

    private void requireWhole(boolean isWhole) throws JobRefused {
        if (!isWhole) {
            throw new JobRefused(Obstacle.UNPROTECTED, guard.state().cause());
        }
    }

    /** Makes the image the job's checkpoint, while the job runs again. */
    public void complete() throws IOException {
        StoredJob written = Objects.requireNonNull(label);
        ImageDirectory own = Objects.requireNonNull(directory);
        context.reached(JobFaultPoint.JOB_CHECKPOINT_WRITTEN);
        // A node that takes the lease later removes the draft of the label first.
        own.writeLabel(written, context.store().keys().current(), () -> {
            if (!guard.sync()) {
                throw new IllegalStateException(guard.state().cause());
            }
            number = 0;
        });
        requireWhole(guard.protect());
        context.guards()
                .noteCheckpoint(
                        record.moveId(), written.storedMillis(), written.seal().fileBytes());
        own.checkpointFiles().removeUnused(written.checkpoint().getFirst());
    }

    /** Returns the id under which the freeze was recorded; empty before that. */
    public String moveId() {
        return moveId;
    }

    @Override
    public void awaitPrepared() {}

    @Override
    public JobHandover commit(MoveRecord handedOver) {
        throw new IllegalStateException("the job stays at its home");
    }

    @Override
    public String causeOf(Throwable failure) {
        return "the checkpoint could not be written: " + Failures.describe(failure);
    }

    @Override
    public void stop() {}

    @Override
    public void finish(MoveRecord last) {}

    /** Removes an image that no label can name. */
    @Override
    public void close() {
        try (store) {
            if (directory != null && number != 0) {
                directory.checkpointFiles().removeImage(number);
            }
        }
    }
}
