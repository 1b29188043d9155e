package org.fulcrum.runtime.slurm.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.fulcrum.runtime.core.room.Resources;
import org.fulcrum.runtime.core.room.RoomPlanner;
import org.fulcrum.runtime.sim.batch.BatchReplay;
import org.fulcrum.runtime.sim.batch.Workload;
import org.jspecify.annotations.Nullable;

/**
 * The gain that a site would have had. The names are the keys of {@code fulcrum survey --history --json}.
 *
 * @param from the first start
 * @param to the last end
 * @param storable those of the timed-out jobs that have run for an hour, without generic resources
 * @param replay null if columns are missing
 */
public record HistoryReport(
        String from,
        String to,
        Usage all,
        Usage timedOut,
        Usage storable,
        List<String> missingColumns,
        @Nullable Replay replay) {
    private static final double HOUR = 3_600;

    /** Some jobs, and the CPUs that they have had. */
    public record Usage(long jobs, double coreHours) {}

    /** The waits of all jobs. */
    public record Waits(double meanSeconds, long medianSeconds, long p95Seconds) {
        static Waits of(LongStream seconds) {
            long[] sorted = seconds.sorted().toArray();
            return new Waits(
                    LongStream.of(sorted).average().orElseThrow(),
                    sorted[sorted.length / 2],
                    sorted[(int) (sorted.length * 95L / 100)]);
        }

        static Waits of(BatchReplay.Result result) {
            return of(result.waitSeconds().stream().mapToLong(Long::longValue));
        }
    }

    /**
     * The real waits, and those of the two replays.
     *
     * @param movablePercent the assumed share of the single-node jobs that can migrate
     */
    public record Replay(
            int nodes,
            long cpus,
            int movablePercent,
            Waits real,
            Waits withoutDefragmentation,
            Waits withDefragmentation,
            double migrationsPerDay) {}

    /** Counts the jobs of a reader, and replays them twice. Returns empty if no job has run. */
    public static Optional<HistoryReport> of(AccountingReader reader) {
        List<AccountedJob> jobs = distinct(reader.jobs());
        if (jobs.isEmpty()) {
            return Optional.empty();
        }
        long from = jobs.stream().mapToLong(AccountedJob::start).min().orElseThrow();
        long to = jobs.stream()
                .mapToLong(job -> job.start() + job.runSeconds())
                .max()
                .orElseThrow();
        List<AccountedJob> placed =
                jobs.stream().filter(job -> !job.nodes().isEmpty()).toList();
        return Optional.of(new HistoryReport(
                Instant.ofEpochSecond(from).toString(),
                Instant.ofEpochSecond(to).toString(),
                usage(jobs, _ -> true),
                usage(jobs, AccountedJob::hasTimedOut),
                usage(jobs, job -> job.hasTimedOut() && job.runSeconds() >= HOUR && !job.hasDevices()),
                reader.missingForReplay(),
                reader.missingForReplay().isEmpty() && !placed.isEmpty()
                        ? replay(placed, reader.nodeCount(), (to - from) / (24 * HOUR))
                        : null));
    }

    /**
     * Sorts the jobs by their eligible times. The outputs of two periods both have a job that spans their border, and
     * the later one has its whole run.
     */
    private static List<AccountedJob> distinct(List<AccountedJob> all) {
        all.sort(Comparator.comparingLong(AccountedJob::eligible)
                .thenComparingLong(AccountedJob::start)
                .thenComparing(AccountedJob::id)
                .thenComparingLong(job -> -job.runSeconds()));
        List<AccountedJob> jobs = new ArrayList<>();
        for (AccountedJob job : all) {
            if (jobs.isEmpty()
                    || !jobs.getLast().id().equals(job.id())
                    || jobs.getLast().start() != job.start()) {
                jobs.add(job);
            }
        }
        return jobs;
    }

    private static Usage usage(List<AccountedJob> jobs, Predicate<AccountedJob> counts) {
        return new Usage(
                jobs.stream().filter(counts).count(),
                jobs.stream()
                        .filter(counts)
                        .mapToDouble(job -> job.runSeconds() / HOUR * job.cpus())
                        .sum());
    }

    private static Replay replay(List<AccountedJob> jobs, int nodeCount, double days) {
        Workload workload = InferredSite.workloadOf(jobs, nodeCount);
        CompletableFuture<Waits> without =
                CompletableFuture.supplyAsync(() -> Waits.of(BatchReplay.run(workload, Optional.empty())));
        BatchReplay.Result with = BatchReplay.run(workload, Optional.of(new RoomPlanner(RoomPlanner.DEFAULT_WAIT)));
        return new Replay(
                nodeCount,
                workload.nodes().stream().mapToLong(Resources::cpus).sum(),
                100 - 100 / InferredSite.JOBS_PER_FIXED_JOB,
                Waits.of(jobs.stream().mapToLong(job -> job.start() - job.eligible())),
                without.join(),
                Waits.of(with),
                with.moves() / Math.max(1, days));
    }
}
