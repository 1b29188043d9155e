package org.fulcrum.runtime.api.mpi;

/**
 * How an MPI rank spends its time, in seconds per second.
 *
 * @param computing CPU time without the polls for messages; above 1 for a rank with several threads
 * @param waiting time in which the rank waits for other ranks or for the network
 * @param sending time in which data of the rank waits to leave
 * @param callingHome time that the rank loses because its system calls go to its home node
 */
public record RankTimes(double computing, double waiting, double sending, double callingHome) {
    /** Throws {@link IllegalArgumentException} if a time is negative or not finite. */
    public RankTimes {
        RankSample.requireAmounts(computing, waiting, sending, callingHome);
    }
}
