package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.fulcrum.runtime.core.balance.ProcessClass;

/** Creates the jobs of a scenario from a seed before the simulation starts, so that all policies get the same jobs. */
final class JobGenerator {
    private JobGenerator() {}

    /**
     * A job.
     *
     * @param number number of the job, from 0, in the order of arrival
     * @param startSeconds start time in seconds
     * @param node number of the home node
     * @param placedByPolicy whether the policy chooses the node on which the job starts
     * @param length total work, as the time in seconds alone on a processor of speed 1
     * @param cpu processor demand in cores
     * @param bytes full memory size in bytes, which the job reaches shortly after its start
     * @param homeSecondsPerSecond time for calls to the home node while the job is away, in seconds per second of work
     * @param user name of the owner
     * @param kind class of the job: urgent, normal or overdue
     * @param mayLeaveSite whether the job may leave its site
     * @param startNode number of the node on which the job starts if the policy does not choose; differs from the home
     *     node only for guests
     * @param doneBefore part of the work that was done before the simulation begins, in seconds
     * @param behavior forks, libraries and choice of the home node
     */
    record Job(
            int number,
            double startSeconds,
            int node,
            boolean placedByPolicy,
            double length,
            double cpu,
            long bytes,
            double homeSecondsPerSecond,
            String user,
            ProcessClass kind,
            boolean mayLeaveSite,
            int startNode,
            double doneBefore,
            JobBehavior behavior) {
        /** Returns the same job with another number, and with another home node on which it starts. */
        Job with(int newNumber, int home) {
            return new Job(
                    newNumber,
                    startSeconds,
                    home,
                    placedByPolicy,
                    length,
                    cpu,
                    bytes,
                    homeSecondsPerSecond,
                    user,
                    kind,
                    mayLeaveSite,
                    home,
                    doneBefore,
                    behavior);
        }

        /** Returns the work that is left when the simulation begins, in seconds. */
        double work() {
            return length - doneBefore;
        }
    }

    static List<Job> create(Scenario scenario, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Job> jobs = new ArrayList<>();
        for (Scenario.JobGroup demand : scenario.jobGroups()) {
            SplittableRandom own = random.split();
            if (demand.every().equals(Scenario.JobGroup.NEVER)) {
                for (int node : demand.nodes()) {
                    for (int i = 0; i < demand.count(); i++) {
                        jobs.add(createJob(demand, node, demand.first().next(own), own));
                    }
                }
            } else {
                arrivals(demand, own, jobs);
            }
        }
        jobs.sort(Comparator.comparingDouble(Job::startSeconds));
        for (int i = 0; i < jobs.size(); i++) {
            jobs.set(i, jobs.get(i).with(i, jobs.get(i).node()));
        }
        return List.copyOf(jobs);
    }

    private static void arrivals(Scenario.JobGroup demand, SplittableRandom random, List<Job> jobs) {
        double at = demand.first().next(random);
        for (int i = 0; i < demand.count() && at < demand.until(); i++) {
            int node = demand.nodes().get(random.nextInt(demand.nodes().size()));
            jobs.add(createJob(demand, node, at, random));
            at += demand.every().next(random);
        }
    }

    private static Job createJob(Scenario.JobGroup d, int node, double at, SplittableRandom random) {
        return new Job(
                0,
                at,
                node,
                d.placedByPolicy(),
                Math.max(0.001, d.length().next(random)),
                Math.max(0.001, d.cpu().next(random)),
                (long) Math.max(0, d.memory().next(random)),
                Math.max(0, d.homeSecondsPerSecond().next(random)),
                d.user(),
                d.kind(),
                d.mayLeaveSite(),
                node,
                0,
                d.behavior());
    }
}
