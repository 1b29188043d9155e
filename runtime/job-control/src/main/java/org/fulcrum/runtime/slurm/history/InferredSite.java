package org.fulcrum.runtime.slurm.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.Resources;
import org.fulcrum.runtime.sim.batch.Workload;

/**
 * Derives a workload from the accounting, which does not describe the nodes. A node is as large as the most that its
 * jobs have had at once, and a partition has the nodes that its jobs have used.
 */
final class InferredSite {
    /** The replay assumes that one in this many jobs cannot migrate. */
    static final int JOBS_PER_FIXED_JOB = 5;

    /** Stands for a missing limit. Slurm's scheduler also plans such a job for a year. */
    private static final long NO_LIMIT_SECONDS = 365 * 86_400;

    private record Request(String partition, int nodes, Resources perNode) {}

    private InferredSite() {}

    /** {@code jobs} must have nodes, and be in the order of their eligible times. */
    static Workload workloadOf(List<AccountedJob> jobs, int nodeCount) {
        Resources[] sizes = peaks(jobs, nodeCount);
        List<Integer> smallFirst = IntStream.range(0, nodeCount)
                .boxed()
                .sorted(Comparator.comparingInt((Integer node) -> sizes[node].cpus()))
                .toList();
        int[] places = new int[nodeCount];
        IntStream.range(0, nodeCount).forEach(place -> places[smallFirst.get(place)] = place);
        Map<String, BitSet> partitions = new HashMap<>();
        Map<Request, Demand> demands = new HashMap<>();
        List<Workload.Job> replayed = new ArrayList<>(jobs.size());
        for (AccountedJob job : jobs) {
            BitSet partition = partitions.computeIfAbsent(job.partition(), _ -> new BitSet());
            job.nodes().forEach(node -> partition.set(places[node]));
            Demand demand = demands.computeIfAbsent(
                    new Request(job.partition(), job.nodes().size(), shareOf(job)),
                    request -> new Demand(request.nodes, request.perNode, false, partition));
            replayed.add(new Workload.Job(
                    job.eligible(),
                    job.runSeconds(),
                    Math.max(job.runSeconds(), job.limitSeconds() == 0 ? NO_LIMIT_SECONDS : job.limitSeconds()),
                    demand,
                    job.user().hashCode(),
                    !job.hasDevices() && replayed.size() % JOBS_PER_FIXED_JOB != 0));
        }
        return new Workload(smallFirst.stream().map(node -> sizes[node]).toList(), replayed);
    }

    private static Resources shareOf(AccountedJob job) {
        return new Resources(
                Math.max(1, job.cpus() / job.nodes().size()),
                job.mebibytes() / job.nodes().size());
    }

    private static Resources[] peaks(List<AccountedJob> jobs, int nodeCount) {
        Resources[] used = new Resources[nodeCount];
        Arrays.fill(used, new Resources(0, 0));
        Resources[] peaks = used.clone();
        PriorityQueue<AccountedJob> running =
                new PriorityQueue<>(Comparator.comparingLong(job -> job.start() + job.runSeconds()));
        for (AccountedJob job : jobs.stream()
                .sorted(Comparator.comparingLong(AccountedJob::start))
                .toList()) {
            while (!running.isEmpty() && running.peek().start() + running.peek().runSeconds() <= job.start()) {
                AccountedJob ended = running.remove();
                Resources freed = shareOf(ended);
                ended.nodes().forEach(node -> used[node] = used[node].minus(freed));
            }
            running.add(job);
            Resources share = shareOf(job);
            for (int node : job.nodes()) {
                used[node] = used[node].plus(share);
                peaks[node] = new Resources(
                        Math.max(peaks[node].cpus(), used[node].cpus()),
                        Math.max(peaks[node].mebibytes(), used[node].mebibytes()));
            }
        }
        return peaks;
    }
}
