package org.fulcrum.runtime.api.mpi;

import java.util.List;
import java.util.Locale;

/**
 * What limits an MPI job, and what its planner does about that.
 *
 * @param size number of ranks
 * @param limits what limits the job, as sentences for people; empty until all ranks are measured
 * @param decision why the planner migrates ranks or not, as a sentence for people
 * @param ranks all ranks, the slowest first, which is the one that waits least
 * @param nodes the at most {@value #MAX_ROWS} nodes that need the most time, the slowest first
 * @param plans the latest plans that were carried out, the oldest first
 * @param links the at most {@value #MAX_ROWS} pairs of nodes with the most traffic, the busiest first
 * @param predictedSpeedup the factor for the job's speed if some ranks ran on the node in question; 0 if unknown
 */
public record MpiJobStatus(
        int size,
        List<String> limits,
        String decision,
        List<Rank> ranks,
        List<NodeUse> nodes,
        List<Outcome> plans,
        List<Link> links,
        double predictedSpeedup) {
    /** Max number of nodes, and of links. */
    public static final int MAX_ROWS = 64;

    /** Creates the status of a job that is not measured yet. */
    public MpiJobStatus(int size, String decision, List<Outcome> plans) {
        this(size, List.of(), decision, List.of(), List.of(), plans, List.of(), 0);
    }

    /** The traffic between the ranks on two nodes, in both directions together. */
    public record Link(String first, String second, double bytesPerSecond) {}

    /** The times of one rank. */
    public record Rank(int rank, String process, String node, RankTimes times) {}

    /**
     * What the job needs on one node.
     *
     * @param otherLoad demand of other programs, in CPUs
     * @param linkBytesPerSecond traffic with the ranks on other nodes
     * @param linkUse that traffic as a part of what the link can carry, from 0 to 1
     */
    public record NodeUse(
            String node, int ranks, double cores, double otherLoad, double linkBytesPerSecond, double linkUse) {}

    /**
     * The result of a plan. Speed-ups are factors: 1.5 means that the job has become 50 % faster.
     *
     * @param migrations number of ranks that have migrated
     * @param undone whether the planner has sent the ranks back
     */
    public record Outcome(int migrations, double promisedSpeedup, double measuredSpeedup, boolean undone) {
        /** Returns this result as a sentence. */
        public String describe() {
            return String.format(
                    Locale.ROOT,
                    "A plan with %d %s promised %.2f times the speed and achieved %.2f%s.",
                    migrations,
                    migrations == 1 ? "migration" : "migrations",
                    promisedSpeedup,
                    measuredSpeedup,
                    undone ? ", so it was undone" : "");
        }
    }
}
