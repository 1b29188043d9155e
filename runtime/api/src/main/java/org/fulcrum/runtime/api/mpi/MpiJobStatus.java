package org.fulcrum.runtime.api.mpi;

import java.util.List;
import java.util.Locale;

/**
 * What limits an MPI job, and what its planner does about that.
 *
 * @param size number of ranks
 * @param limits what limits the job, as sentences for people; empty until all ranks are measured
 * @param decision why the planner migrates ranks or not, as a sentence for people
 * @param ranks the at most {@value #MAX_ROWS} ranks that wait least, the slowest first
 * @param nodes the at most {@value #MAX_ROWS} nodes that need the most time, the slowest first
 * @param plans the latest plans that were carried out, the oldest first
 */
public record MpiJobStatus(
        int size, List<String> limits, String decision, List<Rank> ranks, List<NodeUse> nodes, List<Outcome> plans) {
    /** Max number of ranks, and of nodes. */
    public static final int MAX_ROWS = 64;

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
