package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.JobEntry;

/**
 * The programs that the user is dragging.
 *
 * @param programs latest information about the programs; not empty
 * @param over name of the node under the mouse pointer
 * @param preflight state of the preflight check for a move to that node
 * @param jobs the jobs that get a new home; {@code programs} then has their totals
 */
public record MapDrag(
        List<ProcessSnapshot> programs, Optional<String> over, Optional<Preflight> preflight, List<JobEntry> jobs) {
    static MapDrag of(List<ProcessSnapshot> programs) {
        return new MapDrag(programs, Optional.empty(), Optional.empty(), List.of());
    }

    static MapDrag ofJobs(List<JobEntry> jobs) {
        return new MapDrag(jobs.stream().map(JobEntry::total).toList(), Optional.empty(), Optional.empty(), jobs);
    }

    /** Returns the first of the dragged jobs. */
    public Optional<JobEntry> job() {
        return jobs.stream().findFirst();
    }

    public List<String> jobIds() {
        return jobs.stream().map(JobEntry::id).toList();
    }

    MapDrag at(Optional<String> node, Optional<Preflight> result) {
        return new MapDrag(programs, node, result, jobs);
    }

    /** Returns a short name for use in a sentence. */
    public String name() {
        return jobs.size() > 1
                ? jobs.size() + " jobs"
                : job().map(JobEntry::shortName).orElseGet(() -> ProcessText.shortName(programs));
    }

    public List<ProcessKey> keys() {
        return programs.stream().map(ProcessSnapshot::key).toList();
    }
}
