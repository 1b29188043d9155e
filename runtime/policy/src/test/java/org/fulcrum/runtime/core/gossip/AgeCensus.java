package org.fulcrum.runtime.core.gossip;

/** Collects the ages of all entries about the watched nodes at several moments. All ages are in periods. */
final class AgeCensus {
    private final int[] maxAges;
    private final long[] youngerCounts;
    private double ageSum;
    private double greatestSoFar;
    private long entries;
    private long unknownEntries;
    private int nodes;

    /** Creates an empty census. For each of {@code maxAges}, it counts the entries that are younger. */
    AgeCensus(int... maxAges) {
        this.maxAges = maxAges;
        this.youngerCounts = new long[maxAges.length];
    }

    void addAges(GossipArrays cluster, long nowTicks, long ticksPerPeriod) {
        nodes = cluster.nodes();
        for (int node = 0; node < cluster.nodes(); node++) {
            for (int subject = 0; subject < cluster.watched(); subject++) {
                long reportedAt = cluster.reportedAt(node, subject);
                entries++;
                if (reportedAt == GossipArrays.NEVER) {
                    unknownEntries++;
                } else if (node != subject) {
                    add((double) (nowTicks - reportedAt) / ticksPerPeriod);
                } else {
                    add(0); // a node's own entry is always current
                }
            }
        }
    }

    private void add(double age) {
        ageSum += age;
        greatestSoFar = Math.max(greatestSoFar, age);
        for (int i = 0; i < maxAges.length; i++) {
            if (age < maxAges[i]) {
                youngerCounts[i]++;
            }
        }
    }

    double averageAge() {
        return ageSum / (entries - unknownEntries);
    }

    double greatestAge() {
        return greatestSoFar;
    }

    double unknownShare() {
        return (double) unknownEntries / entries;
    }

    /** Returns the mean number of nodes that have an entry younger than {@code maxAges[i]}. */
    double nodesYounger(int i) {
        return (double) youngerCounts[i] / entries * nodes;
    }

    /** Returns the number that theory predicts if each message contains the whole member table. */
    static double theoreticalNodesYounger(int nodes, int maxAge) {
        double growth = Math.exp(maxAge);
        return nodes * growth / (nodes - 1 + growth);
    }
}
