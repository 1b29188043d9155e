package org.fulcrum.runtime.core.residency;

import static org.fulcrum.runtime.core.residency.JobHandover.BUILDING;
import static org.fulcrum.runtime.core.residency.JobHandover.FROZEN;
import static org.fulcrum.runtime.core.residency.JobHandover.LEFT;
import static org.fulcrum.runtime.core.residency.JobHandover.RUNNING;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who may run a job whose image is in the checkpoint directory. The lease is the name of one file, so the file server
 * decides each change by a rename. For {@link JobHandover}, the lease is the other node: the new home of a hibernation,
 * and the old home of a resume. Neither clocks nor locks matter.
 *
 * @param move the resume that has the lease; empty in the first two stages
 * @param node the node of that resume
 * @param renewal distinguishes the names that a guard gives the lease; 0 in other stages
 */
public record ImageLease(Stage stage, String move, String node, long renewal) {
    /** The image is being written, and the job still belongs to its old home. */
    public static final ImageLease DRAFT = new ImageLease(Stage.DRAFT, "", "");

    /** The job exists only as its image. */
    public static final ImageLease STORED = new ImageLease(Stage.STORED, "", "");

    private static final String PREFIX = "lease.";

    /** The stages, in their usual order. */
    public enum Stage {
        DRAFT,
        STORED,
        /** A node builds the job. Another node may take the lease away, which only wastes that work. */
        TAKEN,
        /** The commit of a resume: only its node may run the job, or give the lease back. */
        RESUMED,
        /**
         * A protected job runs, and its guard renews the lease. If the renewals stop, another node may restart the job.
         */
        GUARDED,
        /** A protected job runs or has ended, but the image is no usable checkpoint. */
        WITHDRAWN
    }

    /** Creates a lease that no guard has renewed. */
    public ImageLease(Stage stage, String move, String node) {
        this(stage, move, node, 0);
    }

    /** Returns whether the guard of a running job has taken the lease over. */
    public boolean isOfGuard() {
        return stage == Stage.GUARDED || stage == Stage.WITHDRAWN;
    }

    /**
     * Returns whether the lease of a protected job ends if its name stays the same. The job runs only after a renewal.
     */
    public boolean expires() {
        return stage == Stage.RESUMED || stage == Stage.GUARDED;
    }

    /** Returns the lease with which a resume begins; empty if no resume may begin. */
    public Optional<ImageLease> takenBy(String otherMove, String otherNode) {
        return stage == Stage.STORED || stage == Stage.TAKEN
                ? Optional.of(new ImageLease(Stage.TAKEN, otherMove, otherNode))
                : Optional.empty();
    }

    /** Returns the lease to which a node must change this one, after it has stored the state of a move. */
    public ImageLease after(JobHandover state, String ofMove) {
        boolean isOwn = move.equals(ofMove);
        return switch (state) {
            case HANDED_OVER, LEFT -> stage == Stage.DRAFT ? STORED : this;
            case KEPT -> stage == Stage.STORED ? DRAFT : this; // an administrator has resumed the old copy
            case PREPARED, RUNNING -> isOwn && !isOfGuard() ? new ImageLease(Stage.RESUMED, move, node) : this;
            case DISCARDED -> isOwn ? STORED : this;
            case UNKNOWN, FROZEN, BUILDING -> this;
        };
    }

    /** Returns what a lease means for a move, as the report of the other node. An absent lease is empty. */
    public static JobHandover report(Optional<ImageLease> found, JobHandover state, String ofMove) {
        if (state.isOfOldHome()) {
            return found.map(lease -> lease.stage == Stage.DRAFT ? JobHandover.PREPARED : JobHandover.RUNNING)
                    .orElse(JobHandover.UNKNOWN);
        }
        return found.filter(lease -> lease.move.equals(ofMove))
                .map(lease -> lease.stage == Stage.TAKEN ? JobHandover.UNKNOWN : JobHandover.HANDED_OVER)
                .orElse(JobHandover.KEPT);
    }

    /** Returns the name of the file, such as {@code lease.taken.j-a-1f.n2}. */
    public String fileName() {
        return PREFIX
                + stage.name().toLowerCase(Locale.ROOT)
                + (renewal == 0 ? "" : "-" + renewal)
                + (move.isEmpty() ? "" : "." + move + "." + node);
    }

    /** Returns the lease of a file; empty for all other files. */
    public static Optional<ImageLease> parse(String fileName) {
        String[] words = fileName.split("\\.", 4);
        Stream<ImageLease> candidates = words.length == 4 && fileName.matches("[A-Za-z0-9._-]+")
                ? Stream.of(Stage.TAKEN, Stage.RESUMED, Stage.GUARDED, Stage.WITHDRAWN)
                        .map(stage -> new ImageLease(
                                stage, words[2], words[3], stage == Stage.GUARDED ? renewalIn(words[1]) : 0))
                : Stream.of(DRAFT, STORED);
        return candidates.filter(lease -> lease.fileName().equals(fileName)).findFirst();
    }

    private static long renewalIn(String word) {
        return word.matches("guarded-[0-9]{1,18}") ? Long.parseLong(word.substring(word.indexOf('-') + 1)) : 0;
    }
}
