package org.fulcrum.runtime.remotestart;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** The jobs that callers on this node have started on other nodes. An entry ends with its {@code fulcrum-run}. */
public final class StartedJobs {
    private final Map<Integer, Entry> byLauncher = new ConcurrentHashMap<>();

    private record Entry(int launcherPid, long launcherStartTicks, int uid, ProcessKey job) {
        boolean hasEnded() {
            return !ProcFs.startTime(launcherPid).equals(Optional.of(launcherStartTicks));
        }
    }

    /** Creates an empty list. */
    public StartedJobs() {}

    /** Stores that a process of this node stands in for a job. */
    public void add(int launcherPid, int uid, ProcessKey job) {
        byLauncher.values().removeIf(Entry::hasEnded);
        ProcFs.startTime(launcherPid)
                .ifPresent(start -> byLauncher.put(launcherPid, new Entry(launcherPid, start, uid, job)));
    }

    /**
     * Returns the job for which a process of this node stands in.
     *
     * @param belongsTo tests whether a job belongs to a user, because a caller can name any job
     */
    public Optional<ProcessKey> jobOf(int launcherPid, BiPredicate<ProcessKey, Integer> belongsTo) {
        return Optional.ofNullable(byLauncher.get(launcherPid))
                .filter(entry -> !entry.hasEnded() && belongsTo.test(entry.job(), entry.uid()))
                .map(Entry::job);
    }

    /** Returns the jobs that still run. */
    public List<ProcessKey> all() {
        byLauncher.values().removeIf(Entry::hasEnded);
        return byLauncher.values().stream().map(Entry::job).toList();
    }
}
