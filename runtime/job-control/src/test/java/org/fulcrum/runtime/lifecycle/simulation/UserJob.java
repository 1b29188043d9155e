package org.fulcrum.runtime.lifecycle.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.job.Protection;

/** A job that a user has started, with this user's expectations. */
final class UserJob {
    static final int UID = 1000;
    static final int LIMIT_MINUTES = 120;
    static final Protection PROTECTION = new Protection(20_000, List.of());

    final String id;
    final int parts;
    final boolean wantsProtection;

    /** All copies of all parts that have ever existed. */
    final List<JobCopy> copies = new ArrayList<>();

    String slurmId = "";

    /** Whether the job holds something that no move can take along. */
    boolean hasObstacle;

    /** Whether another program has changed a file of the stored job. */
    boolean hasChangedFile;

    /** Whether the script contains srun, so that the job moves through storage. */
    boolean usesSrun;

    /** The minutes that an administrator has added to the job's time. */
    int addedMinutes;

    /** Whether the job has had to end for a cause that no order has brought about. */
    boolean isExcused;

    /** Whether Slurm itself has requeued the running job. It may then start again, but must not fail. */
    boolean mayStartAgain;

    /** The number of attempts to restart the job from a checkpoint. */
    int restarts;

    boolean hasStartedAgain;
    boolean isCancelled;

    /** Whether the program has done all its work, and has exited. */
    boolean isFinished;

    UserJob(int number, int parts, boolean wantsProtection) {
        id = "j-" + Long.toString(1_000_000_000_000L + number).substring(1);
        this.parts = parts;
        this.wantsProtection = wantsProtection;
    }

    List<JobCopy> running() {
        return copies.stream().filter(JobCopy::runs).toList();
    }

    String partId(int position) {
        return position == 0 ? id : id + "p" + position;
    }

    List<String> partIds() {
        return IntStream.range(0, parts).mapToObj(this::partId).toList();
    }
}
