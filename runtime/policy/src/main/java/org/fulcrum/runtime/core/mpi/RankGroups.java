package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Builds a new placement in which ranks with much traffic share a node. Single swaps cannot reach such a placement from
 * a scattered one. In each round, a group merges with the group with which it exchanges the most bytes.
 */
final class RankGroups {
    /** Factor by which a group may exceed an even share of the work. */
    private static final double SLACK = 1.1;

    private final JobModel job;
    private final double evenSeconds;
    private final double maxGroupWork;
    private final List<List<Integer>> groups = new ArrayList<>();
    private final double[] groupWork;
    private final int[] groupOf;

    private RankGroups(JobModel job) {
        this.job = job;
        double work = Arrays.stream(job.work).sum();
        double capacity = job.nodes.stream().mapToDouble(PlanNode::capacity).sum();
        double threads = Arrays.stream(job.threads).sum();
        double cores = job.nodes.stream().mapToDouble(PlanNode::cores).sum();
        // A small job cannot use all CPUs, so it may fill some nodes and leave others empty.
        evenSeconds = SLACK * work / capacity * Math.max(1, cores / threads);
        maxGroupWork = evenSeconds * capacity / job.nodes.size();
        groupWork = job.work.clone();
        groupOf = IntStream.range(0, job.size()).toArray();
        IntStream.range(0, job.size()).forEach(rank -> groups.add(new ArrayList<>(List.of(rank))));
    }

    /** Returns the node of each rank. */
    static int[] placement(JobModel job) {
        RankGroups groups = new RankGroups(job);
        boolean hasMerged = true;
        while (hasMerged) {
            hasMerged = groups.mergePairs();
        }
        return groups.assignNodes();
    }

    private boolean mergePairs() {
        Set<Integer> merged = new HashSet<>();
        for (int group = 0; group < groups.size(); group++) {
            int partner = merged.contains(group) ? group : closestGroup(group, merged);
            if (partner != group) {
                for (int rank : groups.get(partner)) {
                    groupOf[rank] = group;
                }
                groups.get(group).addAll(groups.get(partner));
                groups.get(partner).clear();
                groupWork[group] += groupWork[partner];
                merged.add(group);
            }
        }
        return !merged.isEmpty();
    }

    /** Returns the group itself if it has no partner. Of almost equal partners, the first wins: grids become blocks. */
    private int closestGroup(int group, Set<Integer> merged) {
        Map<Integer, Double> bytes = new TreeMap<>();
        for (int rank : groups.get(group)) {
            for (int i = 0; i < job.peers[rank].length; i++) {
                bytes.merge(groupOf[job.peers[rank][i]], job.bytes[rank][i], Double::sum);
            }
        }
        int closest = group;
        double maxBytes = 0;
        for (Map.Entry<Integer, Double> entry : bytes.entrySet()) {
            int other = entry.getKey();
            if (other != group
                    && !merged.contains(other)
                    && groupWork[group] + groupWork[other] <= maxGroupWork
                    && entry.getValue() > SLACK * maxBytes) {
                closest = other;
                maxBytes = entry.getValue();
            }
        }
        return closest;
    }

    /** The heaviest group chooses first. Among the nodes with room, it takes the one that has most of its ranks. */
    private int[] assignNodes() {
        int[] placement = job.current.clone();
        double[] work = new double[job.nodes.size()];
        double[] takenBytes = new double[job.nodes.size()];
        List<Integer> heaviestFirst = IntStream.range(0, groups.size())
                .filter(group -> !groups.get(group).isEmpty())
                .boxed()
                .sorted(Comparator.comparingDouble(group -> -groupWork[group]))
                .toList();
        for (int group : heaviestFirst) {
            int node = bestNode(group, work);
            for (int rank : groups.get(group)) {
                if (job.mayRun(rank, node, takenBytes[node])) {
                    placement[rank] = node;
                    takenBytes[node] += job.arrivingBytes(rank, node);
                }
                work[placement[rank]] += job.work[rank];
            }
        }
        return placement;
    }

    private int bestNode(int group, double[] work) {
        int[] ranksThere = new int[work.length];
        groups.get(group).forEach(rank -> ranksThere[job.current[rank]]++);
        int best = 0;
        double bestSeconds = Double.MAX_VALUE;
        for (int node = 0; node < work.length; node++) {
            double capacity = job.nodes.get(node).capacity();
            double seconds = Math.max(evenSeconds, (work[node] + groupWork[group]) / capacity);
            if (seconds < bestSeconds || seconds <= bestSeconds && ranksThere[node] > ranksThere[best]) {
                best = node;
                bestSeconds = seconds;
            }
        }
        return best;
    }
}
