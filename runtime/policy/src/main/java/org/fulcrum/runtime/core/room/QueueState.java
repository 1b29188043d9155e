package org.fulcrum.runtime.core.room;

import java.util.List;

/**
 * The nodes and the waiting jobs of a batch system at one moment. All times are in seconds since a common origin.
 *
 * @param nodes the open nodes; a {@link Demand} names them by their indexes
 * @param waiting the jobs that wait only for resources, the highest priority first
 */
public record QueueState(long now, List<Node> nodes, List<Waiting> waiting) {
    /** The time of an event that is not expected, such as the end of a job without a limit. */
    public static final long NEVER = Long.MAX_VALUE / 4;

    /**
     * A node.
     *
     * @param jobs its jobs; those that cannot migrate may be left out
     * @param bookings the future uses of the node
     */
    public record Node(String name, Resources size, Resources free, List<Running> jobs, List<Booking> bookings) {
        /** Returns whether a use of the node until {@code end} delays nothing that is ahead of {@code job}. */
        boolean isUnbookedUntil(long end, Waiting job) {
            for (Booking booking : bookings) {
                if (booking.start < end && booking.place < job.place) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The planned start of the job with a place in the queue. A reservation has the place -1. */
    public record Booking(int place, long start) {}

    /**
     * A job that runs.
     *
     * @param start the start of its present allocation
     * @param end the end of its time limit
     * @param hasMoved whether the allocation stems from a migration
     * @param canMigrate false if the job cannot migrate live, or only with a warning
     */
    public record Running(String id, Demand demand, long start, long end, boolean hasMoved, boolean canMigrate) {}

    /**
     * A job that waits.
     *
     * @param place the lower, the earlier in the queue
     * @param eligible the time since which the job may start
     * @param expectedStart the start that the scheduler expects; {@link #NEVER} if it has none
     */
    public record Waiting(
            String id, int place, int user, Demand demand, long eligible, long expectedStart, long limitSeconds) {}
}
