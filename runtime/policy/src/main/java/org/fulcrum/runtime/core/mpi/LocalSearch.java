package org.fulcrum.runtime.core.mpi;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * Improves a placement by single migrations and swaps. The time of the job alone would not show progress while several
 * nodes are equally slow. So the search lowers the sum of the nodes' times to the power of 8.
 */
final class LocalSearch {
    /** Cost of one migration, where the slowest node costs 1. */
    private static final double MIGRATION_COST = 0.02;

    private static final double MIN_GAIN = 1e-6;

    /** Max number of nodes with peers to which a rank tries to go. */
    private static final int MAX_PEER_NODES = 3;

    /** Number of compared changes after which a search ends, provided that each rank has had its turn. */
    private static final int MAX_TRIES = 100_000;

    private final RankMapping mapping;
    private final JobModel job;

    /**
     * Numbers of visits, by node and by rank. A rank tries a node again only after one of the two nodes has changed.
     */
    private final int[] lastChange;

    private final int[] lastVisit;
    private int visits;
    private double slowestSeconds;
    private int tries;

    /** A rank goes to a node. In a swap, the partner takes its place. */
    private record Change(int node, int partner, double gain) {}

    private LocalSearch(RankMapping mapping) {
        this.mapping = mapping;
        job = mapping.job;
        lastChange = new int[job.nodes.size()];
        lastVisit = new int[job.size()];
    }

    /** Returns the best placement that the search reaches from this one. */
    static RankMapping improve(JobModel job, int[] start) {
        LocalSearch search = new LocalSearch(new RankMapping(job, start));
        boolean hasChanged = true;
        while (hasChanged && search.tries < MAX_TRIES) {
            hasChanged = search.tryAllRanks();
        }
        return search.mapping;
    }

    private boolean tryAllRanks() {
        slowestSeconds = mapping.seconds();
        boolean hasChanged = false;
        for (int rank = 0; rank < job.size() && (tries < MAX_TRIES || visits < job.size()); rank++) {
            int from = mapping.nodeOf(rank);
            Change best = new Change(from, RankMapping.NONE, MIN_GAIN);
            for (int node : targets(rank)) {
                if (Math.max(lastChange[from], lastChange[node]) >= lastVisit[rank]) {
                    best = bestChange(rank, node, best);
                }
            }
            lastVisit[rank] = ++visits;
            if (best.node != from) {
                lastChange[from] = lastChange[best.node] = visits;
                mapping.move(rank, best.node);
                if (best.partner != RankMapping.NONE) {
                    mapping.move(best.partner, from);
                }
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /** Returns the rank's real node, the node that would be done first with it, and the nodes of its main peers. */
    private Set<Integer> targets(int rank) {
        int from = mapping.nodeOf(rank);
        Set<Integer> targets = new TreeSet<>(Set.of(job.current[rank]));
        int fastest = from;
        double fastestSeconds = Double.MAX_VALUE;
        for (int node = 0; node < job.nodes.size(); node++) {
            double seconds = mapping.secondsAfter(node, RankMapping.NONE, rank);
            if (node != from && seconds < fastestSeconds && mapping.mayRun(rank, node)) {
                fastest = node;
                fastestSeconds = seconds;
            }
        }
        targets.add(fastest);
        Arrays.stream(job.peers[rank])
                .map(mapping::nodeOf)
                .filter(node -> node != from)
                .distinct()
                .boxed()
                .sorted(Comparator.comparingDouble(node -> -mapping.bytesWithNode(rank, node)))
                .limit(MAX_PEER_NODES)
                .forEach(targets::add);
        targets.remove(from);
        return targets;
    }

    private Change bestChange(int rank, int to, Change bestSoFar) {
        if (!mapping.mayRun(rank, to)) {
            return bestSoFar;
        }
        int from = mapping.nodeOf(rank);
        double before = cost(mapping.seconds(from)) + cost(mapping.seconds(to)) - addedMigration(rank, from, to);
        int[] partners = mapping.ranksOn(to);
        Change best = bestSoFar;
        for (int i = -1; i < partners.length; i++) {
            int partner = i < 0 ? RankMapping.NONE : partners[i];
            double gain = before
                    - cost(mapping.secondsAfter(from, rank, partner))
                    - cost(mapping.secondsAfter(to, partner, rank))
                    - (i < 0 ? 0 : addedMigration(partner, to, from));
            if (gain > best.gain && (i < 0 || mapping.mayRun(partner, from))) {
                best = new Change(to, partner, gain);
            }
        }
        tries += partners.length + 1;
        return best;
    }

    private double addedMigration(int rank, int from, int to) {
        return from == job.current[rank] ? MIGRATION_COST : to == job.current[rank] ? -MIGRATION_COST : 0;
    }

    private double cost(double seconds) {
        double square = seconds * seconds / (slowestSeconds * slowestSeconds);
        return square * square * square * square;
    }
}
