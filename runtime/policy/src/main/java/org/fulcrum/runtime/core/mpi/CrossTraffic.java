package org.fulcrum.runtime.core.mpi;

import java.util.Arrays;

/** The bytes or the messages that cross each node's link in a placement. Follows the changes of that placement. */
final class CrossTraffic {
    private final int[][] peers;
    private final double[][] amounts;
    private final double[] ofRank;
    private final double[][] ofRankWithNode;
    private final double[] crossing;

    /** Counts the traffic. {@code amounts} has one entry per entry of {@link JobModel#peers}. */
    CrossTraffic(JobModel job, double[][] amounts, int[] nodeOf) {
        this.peers = job.peers;
        this.amounts = amounts;
        ofRank = new double[job.size()];
        ofRankWithNode = new double[job.size()][job.nodes.size()];
        crossing = new double[job.nodes.size()];
        for (int rank = 0; rank < job.size(); rank++) {
            for (int i = 0; i < peers[rank].length; i++) {
                ofRank[rank] += amounts[rank][i];
                ofRankWithNode[rank][nodeOf[peers[rank][i]]] += amounts[rank][i];
            }
            crossing[nodeOf[rank]] += ofRank[rank] - ofRankWithNode[rank][nodeOf[rank]];
        }
    }

    /** Returns the traffic between a rank and the ranks on a node. */
    double withNode(int rank, int node) {
        return ofRankWithNode[rank][node];
    }

    /** A rank brings its traffic with other nodes, and its traffic with this node no longer crosses the link. */
    private double addedBy(int rank, int node) {
        return rank == RankMapping.NONE ? 0 : ofRank[rank] - 2 * withNode(rank, node);
    }

    /** Returns the traffic on a node's link after one rank has left and another has arrived. */
    double after(int node, int leaving, int arriving) {
        int index = leaving == RankMapping.NONE ? -1 : Arrays.binarySearch(peers[leaving], arriving);
        double between = index < 0 ? 0 : amounts[leaving][index];
        return Math.max(0, crossing[node] - addedBy(leaving, node) + addedBy(arriving, node) + 2 * between);
    }

    void move(int rank, int from, int to) {
        crossing[from] -= addedBy(rank, from);
        crossing[to] += addedBy(rank, to);
        for (int i = 0; i < peers[rank].length; i++) {
            ofRankWithNode[peers[rank][i]][from] -= amounts[rank][i];
            ofRankWithNode[peers[rank][i]][to] += amounts[rank][i];
        }
    }
}
