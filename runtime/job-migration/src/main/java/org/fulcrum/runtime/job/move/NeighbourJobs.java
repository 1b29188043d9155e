package org.fulcrum.runtime.job.move;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.scratch.NameSearch;
import org.fulcrum.runtime.job.scratch.PathNames;
import org.fulcrum.runtime.job.scratch.ScratchClaims;

/** Finds the scratch files that the other jobs of a user name. Thread-safe. */
public final class NeighbourJobs {
    /** A search is valid for this multiple of its duration. So a drain of a large array does not repeat it per job. */
    private static final int LIFETIME_PER_WORK = 20;

    private final JobHome home;
    private final MoveRecords records;
    private final Map<Integer, Search> searchesByUid = new ConcurrentHashMap<>();

    /** A read of a job's memory can hang in a file system. It then stalls only the jobs of the same user. */
    private final Map<Integer, Object> locksByUid = new ConcurrentHashMap<>();

    private record Search(long expiryNanos, Map<String, PathNames> namesByJob) {}

    public NeighbourJobs(JobHome home, MoveRecords records) {
        this.home = home;
        this.records = records;
    }

    /** Returns whether a job has not left its first home, and so has no private scratch directories. */
    boolean sharesScratch(Job job) {
        return job.keeperPid() == 0
                || records.arrivalOf(job).filter(MoveRecord::isInPlace).isPresent();
    }

    /**
     * Returns the jobs that share the scratch directories of a job's first home. Some may have left their files there.
     */
    List<ScratchClaims.Claimant> of(Job job) {
        List<Job> running = home.runningJobs().stream()
                .filter(other -> other.uid() == job.uid()
                        && sharesScratch(other)
                        && !other.id().equals(job.id()))
                .toList();
        List<ScratchClaims.Claimant> all = new ArrayList<>();
        Map<String, PathNames> names;
        synchronized (locksByUid.computeIfAbsent(job.uid(), _ -> new Object())) {
            names = search(job.uid(), running);
        }
        running.forEach(other -> all.add(new ScratchClaims.Claimant(
                other.id(), other.startedMillis(), true, names.getOrDefault(other.id(), new PathNames()))));
        for (MoveRecord record : records.all()) {
            Job other = record.job();
            if (record.state() == JobHandover.LEFT
                    && other.uid() == job.uid()
                    && !record.copy().namedPaths().isEmpty()
                    && (records.storedMillis(record) >= job.startedMillis()
                            || record.firstProcess().isAlive())) {
                all.add(new ScratchClaims.Claimant(
                        other.id(),
                        other.startedMillis(),
                        false,
                        PathNames.of(record.copy().namedPaths())));
            }
        }
        return all;
    }

    private Map<String, PathNames> search(int uid, List<Job> jobs) {
        long startNanos = System.nanoTime();
        searchesByUid.values().removeIf(search -> startNanos - search.expiryNanos > 0);
        Search earlier = searchesByUid.get(uid);
        Map<String, PathNames> names = new HashMap<>(earlier == null ? Map.of() : earlier.namesByJob);
        for (Job job : jobs) {
            names.computeIfAbsent(
                    job.id(), _ -> new NameSearch(home.scratchDirectories()).inProcesses(home.members(job)));
        }
        long endNanos = System.nanoTime();
        searchesByUid.put(
                uid,
                new Search(
                        earlier == null ? endNanos + LIFETIME_PER_WORK * (endNanos - startNanos) : earlier.expiryNanos,
                        names));
        return names;
    }
}
