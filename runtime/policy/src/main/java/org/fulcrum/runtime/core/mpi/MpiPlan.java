package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.core.balance.Pace;

/**
 * Migrations that belong together.
 *
 * @param speedup the promised factor for the speed of the job
 * @param costSeconds time that the job loses through the migrations
 * @param isUndo whether the migrations take back an earlier plan
 */
public record MpiPlan(List<Migration> migrations, double speedup, double costSeconds, boolean isUndo) {
    /** Part of its expected pace that a target must confirm. The rest allows for the load of the migrations. */
    private static final double CONFIRMED_PACE = 0.75;

    /** Factor by which a new placement must beat an improved one, because it usually needs many more migrations. */
    private static final double MIN_ADVANTAGE = 1.03;

    /**
     * The migration of one rank.
     *
     * @param pace the pace that the target must offer while no rank has left it yet, as in the first half of a swap
     */
    public record Migration(RankSample rank, String to, double pace) {}

    /** Returns the plan that saves the most time, if the job runs for {@code remainingSeconds} without it. */
    static MpiPlan best(RankMapping current, double remainingSeconds) {
        JobModel job = current.job;
        double seconds = current.seconds();
        MpiPlan nearby = of(LocalSearch.improve(job, job.current), seconds);
        MpiPlan grouped = of(LocalSearch.improve(job, RankGroups.placement(job)), seconds);
        boolean savesMore = grouped.savedSeconds(remainingSeconds) - grouped.costSeconds
                > nearby.savedSeconds(remainingSeconds) - nearby.costSeconds;
        return savesMore && grouped.speedup > MIN_ADVANTAGE * nearby.speedup ? grouped : nearby;
    }

    /**
     * Returns the factor for the speed of a job if some of its processes ran on a node; 0 if the model lacks the node.
     */
    static double speedupWith(JobModel job, Set<String> processes, String node) {
        int target = job.nodes.stream().map(PlanNode::name).toList().indexOf(node);
        int[] placement = job.current.clone();
        Arrays.setAll(placement, rank -> processes.contains(job.rank(rank).process()) ? target : job.current[rank]);
        return target < 0
                ? 0
                : of(new RankMapping(job, placement), new RankMapping(job, job.current).seconds()).speedup;
    }

    private static MpiPlan of(RankMapping mapping, double secondsBefore) {
        JobModel job = mapping.job;
        double[] pauses = new double[job.nodes.size()];
        double[] demand = job.nodes.stream().mapToDouble(PlanNode::otherLoad).toArray();
        List<Integer> moved = new ArrayList<>();
        for (int rank = 0; rank < job.size(); rank++) {
            int to = mapping.nodeOf(rank);
            demand[job.current[rank]] += job.threads[rank];
            if (to != job.current[rank]) {
                double seconds = Pace.FIXED_MOVE_SECONDS
                        + job.rank(rank).bytes() / job.nodes.get(to).moveSpeed();
                pauses[job.current[rank]] += seconds;
                pauses[to] += seconds;
                demand[to] += job.threads[rank];
                moved.add(rank);
            }
        }
        List<Migration> migrations = new ArrayList<>();
        for (int rank : moved) {
            PlanNode to = job.nodes.get(mapping.nodeOf(rank));
            double pace = to.speed() * Math.min(1, to.cores() / demand[mapping.nodeOf(rank)]);
            migrations.add(new Migration(job.rank(rank), to.name(), CONFIRMED_PACE * pace));
        }
        // If the model explains less than the real second, the job also waits for something that no placement changes.
        double real = Math.max(1, secondsBefore);
        double after = Math.max(1e-3, real - secondsBefore + mapping.seconds());
        return new MpiPlan(migrations, real / after, Arrays.stream(pauses).max().orElse(0), false);
    }

    /** Returns the time that the plan saves of the job's remaining time, without its cost. */
    double savedSeconds(double remainingSeconds) {
        return remainingSeconds * (1 - 1 / speedup);
    }

    /** Returns the placement after some migrations. */
    static List<String> apply(List<Migration> migrations, List<String> placement) {
        List<String> after = new ArrayList<>(placement);
        migrations.forEach(migration -> after.set(migration.rank.rank(), migration.to));
        return after;
    }

    /** Returns the purpose of the migrations, as the rest of a sentence that begins with the name of a rank. */
    public String reason() {
        return isUndo
                ? "goes back, because its MPI job has become slower"
                : String.format(Locale.ROOT, "should make its MPI job %.2f times as fast", speedup);
    }
}
