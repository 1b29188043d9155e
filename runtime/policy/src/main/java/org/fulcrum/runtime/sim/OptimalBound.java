package org.fulcrum.runtime.sim;

import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Computes the theoretical optimum with migration, in which moves take no time. All processors of the cluster form one
 * machine. The jobs share the fastest processors of this machine equally, and no job gets more than one processor.
 */
final class OptimalBound {
    private final double[] speeds;

    private OptimalBound(Scenario scenario) {
        speeds = scenario.nodes().stream()
                .flatMapToDouble(n -> {
                    double[] each = new double[(int) Math.round(n.cores())];
                    Arrays.fill(each, n.speed());
                    return Arrays.stream(each);
                })
                .sorted()
                .toArray();
        // Sort the speeds in descending order, then sum them. After that, speeds[k - 1] is the total speed of the k
        // fastest processors.
        for (int i = 0, j = speeds.length - 1; i < j; i++, j--) {
            double slow = speeds[i];
            speeds[i] = speeds[j];
            speeds[j] = slow;
        }
        for (int i = 1; i < speeds.length; i++) {
            speeds[i] += speeds[i - 1];
        }
    }

    private record Ending(double served, JobGenerator.Job job) {}

    /** Returns the end time of each job in seconds, by job number. */
    static double[] ends(Scenario scenario, List<JobGenerator.Job> jobs) {
        return new OptimalBound(scenario).run(jobs);
    }

    private double[] run(List<JobGenerator.Job> jobs) {
        double[] ends = new double[jobs.size()];
        PriorityQueue<Ending> active = new PriorityQueue<>((a, b) -> Double.compare(a.served, b.served));
        double now = 0;
        double served = 0;
        double demand = 0;
        int next = 0;
        while (next < jobs.size() || !active.isEmpty()) {
            double pace = pace(demand);
            double arrival = next < jobs.size() ? jobs.get(next).startSeconds() : Double.POSITIVE_INFINITY;
            Ending first = active.peek();
            double end = first == null ? Double.POSITIVE_INFINITY : now + (first.served - served) / pace;
            double at = Math.min(arrival, end);
            served += pace * (at - now);
            now = at;
            if (first != null && end <= arrival) {
                active.remove();
                demand -= first.job.cpu();
                ends[first.job.number()] = now;
            } else {
                JobGenerator.Job job = jobs.get(next++);
                active.add(new Ending(served + job.work(), job));
                demand += job.cpu();
            }
        }
        return ends;
    }

    /** Returns the work that each job completes per second, if all jobs together demand this number of cores. */
    private double pace(double demand) {
        int wanted = (int) Math.max(1, Math.ceil(demand - 1e-6));
        int used = Math.min(wanted, speeds.length);
        return used == 0 ? 1e-12 : speeds[used - 1] / Math.max(demand, used == wanted ? used : demand);
    }
}
