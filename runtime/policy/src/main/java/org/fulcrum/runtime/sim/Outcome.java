package org.fulcrum.runtime.sim;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.core.balance.Cause;

/**
 * Result of a run. The slowdown of a job is its time divided by its time alone on the fastest node.
 *
 * @param policy name of the policy
 * @param seconds time at which the last job ended, or else the scenario, in seconds
 * @param finished number of jobs that ended
 * @param unfinished number of jobs that did not end before the end of the scenario
 * @param meanSlowdown mean slowdown of the jobs
 * @param worstSlowdown largest slowdown of a job
 * @param optimalSlowdown mean slowdown if moves take no time and everything is known ({@link OptimalBound})
 * @param moves total number of moves
 * @param movesForProcess mean number of moves per process
 * @param refusals number of moves that the target node refused, because it had changed since its latest report
 * @param causes number of moves per cause
 * @param decisions number of decision rounds in which a node had to examine its processes
 * @param decisionMicros mean time of such a round in microseconds; 0 if not measured
 * @param endings end time of each job in seconds, by job number; NaN for jobs that did not end
 * @param log the first 1,000 moves, one line per move
 */
public record Outcome(
        String policy,
        double seconds,
        int finished,
        int unfinished,
        double meanSlowdown,
        double worstSlowdown,
        double optimalSlowdown,
        int moves,
        double movesForProcess,
        int refusals,
        Map<Cause, Integer> causes,
        long decisions,
        double decisionMicros,
        List<Double> endings,
        List<String> log) {
    /** Copies the map and the lists. */
    public Outcome {
        causes = Map.copyOf(causes);
        endings = List.copyOf(endings);
        log = List.copyOf(log);
    }

    /** Returns the mean slowdown divided by the optimal mean slowdown. */
    public double relativeSlowdown() {
        return meanSlowdown / optimalSlowdown;
    }

    static Outcome of(
            String policy,
            List<JobGenerator.Job> jobs,
            List<SimProcess> processes,
            double lastEnd,
            RunStatistics tally,
            Scenario scenario) {
        double fastest = scenario.nodes().stream()
                .mapToDouble(Scenario.Node::speed)
                .max()
                .orElse(1);
        double[] ideal = OptimalBound.ends(scenario, jobs);
        double sum = 0;
        double optimal = 0;
        double worst = 0;
        int finished = 0;
        for (SimProcess p : processes) {
            double alone = p.job.work() / fastest;
            double until = Double.isNaN(p.endedAt) ? scenario.settings().untilSeconds() : p.endedAt;
            double slowdown = Math.max(Double.isNaN(p.endedAt) ? 1 : 0, (until - p.job.startSeconds()) / alone);
            finished += Double.isNaN(p.endedAt) ? 0 : 1;
            sum += slowdown;
            worst = Math.max(worst, slowdown);
            optimal += (ideal[p.job.number()] - p.job.startSeconds()) / alone;
        }
        int count = Math.max(1, processes.size());
        return new Outcome(
                policy,
                finished < processes.size() ? scenario.settings().untilSeconds() : lastEnd,
                finished,
                jobs.size() - finished,
                sum / count,
                worst,
                optimal / count,
                tally.moves(),
                (double) tally.moves() / count,
                tally.refusals(),
                tally.causes(),
                tally.decisions(),
                tally.decisionMicros(),
                processes.stream().map(p -> p.endedAt).toList(),
                tally.log());
    }
}
