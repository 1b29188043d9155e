package org.fulcrum.runtime.api.mpi;

import java.util.Comparator;
import java.util.List;

/**
 * The measurement of an MPI rank over about 1 s, or the mean of several measurements.
 *
 * @param process the rank's process, as {@code HOME:PID}
 * @param node the node that runs the rank
 * @param messages messages that the rank sends per second
 * @param peers the at most {@value #MAX_PEERS} ranks to which this rank sends the most bytes
 * @param demand CPUs that the rank would use if no other process was running
 * @param bytes memory that a migration transfers
 * @param ageSeconds time since the rank has started, or has come to its node
 * @param otherLoad demand of all processes on the node that are no ranks of this job, in CPUs
 * @param stayReason why the planner may not migrate the rank; empty if it may
 */
public record RankSample(
        int rank,
        String process,
        String node,
        RankTimes times,
        double messages,
        List<Peer> peers,
        double demand,
        long bytes,
        double ageSeconds,
        double otherLoad,
        String stayReason) {
    /** Max number of ranks in a job that gets a planner. */
    public static final int MAX_RANKS = 4096;

    /** Max number of peers in a sample. */
    public static final int MAX_PEERS = 32;

    /** The messages and bytes that a rank sends to another rank per second. */
    public record Peer(int rank, double messages, double bytes) {
        /** Throws {@link IllegalArgumentException} if a figure is negative or not finite. */
        public Peer {
            requireAmounts(rank, messages, bytes);
        }
    }

    /** Throws {@link IllegalArgumentException} if a figure is negative or not finite. */
    public RankSample {
        requireAmounts(rank, messages, demand, (double) bytes, ageSeconds, otherLoad);
        peers = peers.stream()
                .sorted(Comparator.comparingDouble(Peer::bytes).reversed().thenComparingInt(Peer::rank))
                .limit(MAX_PEERS)
                .toList();
    }

    static void requireAmounts(double... figures) {
        for (double figure : figures) {
            if (!(figure >= 0 && Double.isFinite(figure))) {
                throw new IllegalArgumentException("the measurement of a rank contains " + figure);
            }
        }
    }

    /** Returns a copy with other rates. */
    public RankSample withRates(RankTimes newTimes, double newMessages, List<Peer> newPeers, double newOtherLoad) {
        return new RankSample(
                rank,
                process,
                node,
                newTimes,
                newMessages,
                newPeers,
                demand,
                bytes,
                ageSeconds,
                newOtherLoad,
                stayReason);
    }
}
