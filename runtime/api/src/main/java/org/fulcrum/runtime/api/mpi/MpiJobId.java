package org.fulcrum.runtime.api.mpi;

/**
 * Identifies an MPI job. A rank can claim any address, so the user is part of the identity.
 *
 * @param firstRank the mailbox address of rank 0
 * @param size number of ranks
 */
public record MpiJobId(String firstRank, int uid, int size) {
    /** Throws {@link IllegalArgumentException} if no planner takes a job of this size. */
    public MpiJobId {
        if (!isPlanned(size)) {
            throw new IllegalArgumentException("a planned job has 2 to " + RankSample.MAX_RANKS + " ranks");
        }
    }

    /** Returns whether a job of this size gets a planner. */
    public static boolean isPlanned(int size) {
        return size >= 2 && size <= RankSample.MAX_RANKS;
    }
}
