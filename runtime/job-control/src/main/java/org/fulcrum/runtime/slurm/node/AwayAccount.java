package org.fulcrum.runtime.slurm.node;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds up what the hosts report about one Slurm job, and stores the sums in Slurm. Thread-safe. */
final class AwayAccount {
    private static final Logger LOG = LoggerFactory.getLogger(AwayAccount.class);

    /** Figures of hosts are up to 2 s old, and a moving process counts twice. So only a lasting excess is real. */
    private static final long EXCESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MIN_STORE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_STORE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final String slurmId;
    private final Map<Integer, JobLimits.Usage> latest = new HashMap<>();
    private AwayUsage usage = AwayUsage.NONE;
    private boolean hasEarlierUsage;
    private boolean isStoring;
    private long storePauseNanos = MIN_STORE_NANOS;
    private long storedNanos = System.nanoTime();
    private OptionalLong excessSinceNanos = OptionalLong.empty();

    AwayAccount(String slurmId) {
        this.slurmId = slurmId;
    }

    synchronized AwayUsage usage() {
        return usage;
    }

    synchronized void add(JobLimits.Usage report) {
        JobLimits.Usage before = latest.put(report.pid(), report);
        double counted = before != null && before.body() == report.body() ? before.cpuSeconds() : 0;
        usage = usage.plus(new AwayUsage(Math.max(0, report.cpuSeconds() - counted), awayBytes()));
    }

    private long awayBytes() {
        return latest.values().stream()
                .mapToLong(JobLimits.Usage::residentBytes)
                .sum();
    }

    /** Forgets the processes that are no longer away. */
    synchronized void retain(Set<Integer> away) {
        latest.keySet().retainAll(away);
    }

    /** Returns the largest process that is away, if the job as a whole has exceeded its memory limit for 10 s. */
    synchronized Optional<Integer> victim(JobGroups job, boolean isMoving) {
        long now = System.nanoTime();
        long limit = job.limitBytes();
        if (isMoving || limit == 0 || job.anonymousBytes() + awayBytes() <= limit) {
            excessSinceNanos = OptionalLong.empty();
        } else if (excessSinceNanos.isEmpty()) {
            excessSinceNanos = OptionalLong.of(now);
        } else if (now - excessSinceNanos.getAsLong() > EXCESS_NANOS) {
            excessSinceNanos = OptionalLong.empty();
            return latest.values().stream()
                    .max(Comparator.comparingLong(JobLimits.Usage::residentBytes))
                    .map(JobLimits.Usage::pid);
        }
        return Optional.empty();
    }

    /** Stores the usage in Slurm on another thread: after 2 s, then more rarely, and at once if {@code isLast}. */
    synchronized void storeIfDue(boolean isLast) {
        long now = System.nanoTime();
        if (!isStoring && (isLast || now - storedNanos > storePauseNanos)) {
            isStoring = true;
            storedNanos = now;
            storePauseNanos = Math.min(2 * storePauseNanos, MAX_STORE_NANOS);
            Thread.ofPlatform().daemon().name("slurm usage").start(this::store);
        }
    }

    private void store() {
        try {
            SlurmController.INSTALLED.change(slurmId, job -> List.of("AdminComment=" + comment(job.adminComment())));
        } catch (IOException e) {
            LOG.debug("the usage of Slurm job {} is not stored: {}", slurmId, e.getMessage());
        } finally {
            synchronized (this) {
                isStoring = false;
            }
        }
    }

    private synchronized String comment(String stored) {
        if (!hasEarlierUsage) {
            hasEarlierUsage = true;
            usage = usage.plus(AwayUsage.inComment(stored));
        }
        return usage.toComment(stored);
    }
}
