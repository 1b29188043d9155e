package org.fulcrum.runtime.core.mpi;

import java.util.Arrays;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/** A placement of all ranks, with the time that each node needs in it. The slowest node sets the time of the job. */
final class RankMapping {
    /** Stands for no rank. */
    static final int NONE = -1;

    final JobModel job;
    private final int[] nodeOf;
    private final NodeRanks[] nodes;
    private final CrossTraffic bytes;
    private final CrossTraffic messages;

    /** The ranks on one node, and their sums. */
    private final class NodeRanks {
        private int[] ranks = {};
        private double threads;
        private double work;
        private double longest;
        private double secondLongest;
        private double arrivingBytes;

        void set(int node, IntStream members) {
            ranks = members.toArray();
            threads = work = longest = secondLongest = arrivingBytes = 0;
            for (int rank : ranks) {
                threads += job.threads[rank];
                work += job.work[rank];
                secondLongest = Math.max(secondLongest, Math.min(longest, workPerThread(rank)));
                longest = Math.max(longest, workPerThread(rank));
                arrivingBytes += job.arrivingBytes(rank, node);
            }
        }
    }

    RankMapping(JobModel job, int[] placement) {
        this.job = job;
        nodeOf = placement.clone();
        bytes = new CrossTraffic(job, job.bytes, nodeOf);
        messages = new CrossTraffic(job, job.messages, nodeOf);
        nodes = new NodeRanks[job.nodes.size()];
        for (int i = 0; i < nodes.length; i++) {
            int node = i;
            nodes[node] = new NodeRanks();
            nodes[node].set(node, IntStream.range(0, job.size()).filter(rank -> placement[rank] == node));
        }
    }

    private double workPerThread(int rank) {
        return rank == NONE ? 0 : job.work[rank] / job.threads[rank];
    }

    int nodeOf(int rank) {
        return nodeOf[rank];
    }

    /** Returns the ranks on a node. The caller must not change the array. */
    int[] ranksOn(int node) {
        return nodes[node].ranks;
    }

    double bytesWithNode(int rank, int node) {
        return bytes.withNode(rank, node);
    }

    boolean mayRun(int rank, int node) {
        return job.mayRun(rank, node, nodes[node].arrivingBytes);
    }

    /** Returns the time that the job needs for what it now does in one second. */
    double seconds() {
        return IntStream.range(0, nodes.length).mapToDouble(this::seconds).max().orElse(0);
    }

    double seconds(int node) {
        return secondsAfter(node, NONE, NONE);
    }

    /** Returns the time of a node after one rank has left it and another has arrived. Both may be {@link #NONE}. */
    double secondsAfter(int node, int leaving, int arriving) {
        NodeRanks now = nodes[node];
        double threads = now.threads - of(job.threads, leaving) + of(job.threads, arriving);
        if (threads < 1) {
            return 0;
        }
        double work = now.work - of(job.work, leaving) + of(job.work, arriving);
        double staying = workPerThread(leaving) < now.longest ? now.longest : now.secondLongest;
        PlanNode figures = job.nodes.get(node);
        return figures.computingSeconds(threads, work, Math.max(staying, workPerThread(arriving)))
                + figures.linkSeconds(
                        threads, bytes.after(node, leaving, arriving), messages.after(node, leaving, arriving));
    }

    /**
     * Returns the time of the two nodes between which a rank moves if it must leave, for the best target. Returns empty
     * if no other node may run the rank.
     */
    OptionalDouble secondsAfterLeaving(int rank) {
        double here = secondsAfter(nodeOf[rank], rank, NONE);
        return IntStream.range(0, nodes.length)
                .filter(node -> node != nodeOf[rank] && mayRun(rank, node))
                .mapToDouble(node -> Math.max(here, secondsAfter(node, NONE, rank)))
                .min();
    }

    private static double of(double[] figures, int rank) {
        return rank == NONE ? 0 : figures[rank];
    }

    void move(int rank, int to) {
        int from = nodeOf[rank];
        bytes.move(rank, from, to);
        messages.move(rank, from, to);
        nodeOf[rank] = to;
        nodes[from].set(from, Arrays.stream(nodes[from].ranks).filter(other -> other != rank));
        nodes[to].set(to, IntStream.concat(Arrays.stream(nodes[to].ranks), IntStream.of(rank)));
    }
}
