package org.fulcrum.views.kit.data;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.job.JobSnapshot;

/**
 * The latest jobs that have left the answers of their nodes. For some seconds, no node lists a job that moves.
 * Thread-safe.
 */
final class FormerJobs {
    private static final int MAX_JOBS = 1024;

    private final SequencedMap<String, JobSnapshot> latest = new LinkedHashMap<>();
    private Optional<Map<String, JobSnapshot>> copy = Optional.empty();

    /** Adds the living jobs of an answer that the next answer lacks. */
    synchronized void add(List<JobSnapshot> before, List<JobSnapshot> now) {
        Set<String> listed = now.stream().map(job -> job.key().id()).collect(Collectors.toSet());
        for (JobSnapshot job : before) {
            if (job.end().isEmpty() && !listed.contains(job.key().id())) {
                latest.putLast(job.key().id(), job);
                copy = Optional.empty();
            }
        }
        while (latest.size() > MAX_JOBS) {
            latest.pollFirstEntry();
        }
    }

    synchronized Map<String, JobSnapshot> byId() {
        copy = copy.or(() -> Optional.of(Map.copyOf(latest)));
        return copy.orElseThrow();
    }
}
