package org.fulcrum.runtime.slurm.requeue.ticket;

import java.time.Duration;
import java.util.Optional;
import org.fulcrum.runtime.input.Durations;

/**
 * The time that a job may have in all its allocations together. A user asks for it with {@code FULCRUM_TOTAL_TIME}. The
 * job hibernates shortly before each time limit, and then waits in the queue like a new job. Does no I/O.
 *
 * @param time zero if the job gets only its time limit
 * @param warning why the job gets less than its user has asked for
 */
public record TotalTime(Duration time, Optional<String> warning) {
    public static final String VARIABLE = "FULCRUM_TOTAL_TIME";

    private static final long MIN_MARGIN_SECONDS = 20;

    /** The assumed speed of the checkpoint directory. {@code TimeRenewals} extends Slurm's limit if it is slower. */
    private static final long BYTES_PER_SECOND = 200_000_000;

    /** Reads the variable of a job. {@code max} is zero if the site does not allow a total time. */
    public static TotalTime of(String text, Duration max, boolean canStore) {
        if (text.isEmpty()) {
            return new TotalTime(Duration.ZERO, Optional.empty());
        }
        Optional<Duration> wanted = Durations.parseMinutes(text);
        if (wanted.isEmpty()) {
            return refused("must be a time such as 7-00:00 or 90");
        }
        if (max.isZero() || !canStore) {
            return refused("requires slurm.total.time and checkpoint.directory, which this site has not both set");
        }
        return wanted.get().compareTo(max) > 0
                ? new TotalTime(
                        max, Optional.of(VARIABLE + " is cut to this site's max of " + max.toMinutes() + " min"))
                : new TotalTime(wanted.get(), Optional.empty());
    }

    private static TotalTime refused(String cause) {
        return new TotalTime(Duration.ZERO, Optional.of(VARIABLE + " " + cause + "; the job ends at its time limit"));
    }

    /** Returns whether the job has not got all of this time yet. */
    public boolean exceeds(Ticket ticket) {
        return time.toSeconds() > 60 * ticket.terms().limitMinutes() + ticket.grantedSeconds();
    }

    /** Returns the time that the job gets in addition to what is left. It then has at most one whole limit. */
    public long moreSeconds(Ticket ticket) {
        long limit = 60 * ticket.terms().limitMinutes();
        return Math.max(0, Math.min(limit - ticket.leftSeconds(), time.toSeconds() - limit - ticket.grantedSeconds()));
    }

    /** Returns how long before the end of its time a job must begin to hibernate. */
    public static long marginSeconds(long limitMinutes, long bytes) {
        return Math.min(30 * limitMinutes, writeSeconds(bytes));
    }

    /** Returns the expected duration of a hibernation. */
    public static long writeSeconds(long bytes) {
        return MIN_MARGIN_SECONDS + bytes / BYTES_PER_SECOND;
    }
}
