package org.fulcrum.runtime.job.store;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.platform.JobUser;

/**
 * A directory in the checkpoint directory, as one node has seen it.
 *
 * @param name the id of the hibernation, which begins with the id of the job
 * @param owner the user and the group of the directory
 * @param files the names in the directory
 * @param problem why the label cannot be used; empty if it can
 * @param keyId the id of the key under which the label is sealed
 * @param isUnreadable whether an error has hidden the lease or the label, so that the entry may be an intact job
 */
public record StoreEntry(
        String name,
        JobUser owner,
        long changedMillis,
        List<String> files,
        Optional<StoredJob> label,
        String problem,
        String keyId,
        boolean isUnreadable) {
    /** The image of a cancelled job stays for this time after the last change of its directory. */
    public static final Duration CANCELLED_AGE = Duration.ofDays(1);

    /** The owner of an entry whose status cannot be read. */
    static final JobUser UNKNOWN_OWNER = new JobUser(-1, -1, List.of());

    /** Sorts the entries of one job by their epochs. An entry without a label is first. */
    public static final Comparator<StoreEntry> BY_EPOCH = Comparator.comparingLong(
            entry -> entry.label.map(found -> found.job().epoch()).orElse(0L));

    /** Returns an entry for a further part of a checkpoint. It has no directory and no lease of its own. */
    public static StoreEntry ofPart(StoredJob label) {
        return new StoreEntry(
                label.job().id() + "-part",
                label.user(),
                label.storedMillis(),
                List.of(),
                Optional.of(label),
                "",
                "",
                false);
    }

    /** Throws if one of some entries is unreadable, so that the caller does not take a job for absent. */
    public static void requireReadable(List<StoreEntry> entries) throws OperatorException {
        Optional<StoreEntry> unreadable =
                entries.stream().filter(StoreEntry::isUnreadable).findFirst();
        if (unreadable.isPresent()) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(), unreadable.get().describeProblem());
        }
    }

    /** Returns a line about an entry without a label. */
    public String describeProblem() {
        return "job " + jobId() + " cannot resume, because " + problem;
    }

    /** Returns false if the entry certainly belongs to another user. */
    public boolean mayBelongTo(int uid) {
        return user().uid() == uid || owner.equals(UNKNOWN_OWNER);
    }

    /** Returns the id of the job. */
    public String jobId() {
        return name.substring(0, name.lastIndexOf('-'));
    }

    /** Returns the lease. */
    public Optional<ImageLease> lease() {
        return files.stream().flatMap(file -> ImageLease.parse(file).stream()).findFirst();
    }

    /** Returns the user with whose rights the directory is changed. */
    public JobUser user() {
        return label.map(StoredJob::user).orElse(owner);
    }

    /** Returns whether the entry stands for a job that no node is known to have. */
    public boolean isJob() {
        return lease().filter(lease -> lease.stage() != ImageLease.Stage.DRAFT && !lease.isOfGuard())
                .filter(lease -> lease.stage() != ImageLease.Stage.RESUMED || files.contains(ImageDirectory.LABEL))
                .isPresent();
    }

    /**
     * Returns whether the job was cancelled in Slurm. It counts as ended, but a new Slurm job can still continue it.
     */
    public boolean isCancelled() {
        return files.contains(ImageDirectory.CANCELLED) && label.isPresent();
    }

    /** Returns whether the old home has not finished its work here. */
    public boolean isUnconfirmed() {
        return files.contains(ImageDirectory.UNCONFIRMED) || lease().isEmpty() && !isUnreadable;
    }

    /** Returns whether the entry is the usable checkpoint of a job that ran when its lease was last renewed. */
    public boolean isCheckpoint() {
        return label.isPresent()
                && lease().filter(lease -> lease.stage() == ImageLease.Stage.GUARDED)
                        .isPresent();
    }

    /** Returns whether the lease of a home has ended, and the job has not restarted since. */
    public boolean hasExpired(long epoch) {
        return CheckpointFiles.crashIn(epoch, files).isPresent();
    }

    /** Returns whether a home of the job has reported that it was switched off. */
    public boolean hasNodeOff(long epoch, int position) {
        return files.contains(CheckpointFiles.nodeOffName(epoch, position));
    }

    /** Returns the mark of a job that was stored at its time limit. */
    public Optional<StoredJob.Timeout> timeout() {
        return label().flatMap(found -> found.timeout().stream().findFirst());
    }
}
