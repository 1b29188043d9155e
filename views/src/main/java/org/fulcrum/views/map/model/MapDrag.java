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
 * @param job the job that gets a new home; {@code programs} then has its total
 */
public record MapDrag(
        List<ProcessSnapshot> programs, Optional<String> over, Optional<Preflight> preflight, Optional<JobEntry> job) {
    static MapDrag of(List<ProcessSnapshot> programs) {
        return new MapDrag(programs, Optional.empty(), Optional.empty(), Optional.empty());
    }

    static MapDrag of(JobEntry job) {
        return new MapDrag(List.of(job.total()), Optional.empty(), Optional.empty(), Optional.of(job));
    }

    MapDrag at(Optional<String> node, Optional<Preflight> result) {
        return new MapDrag(programs, node, result, job);
    }

    /** Returns a short name for use in a sentence. */
    public String name() {
        return job.map(JobEntry::shortName).orElseGet(() -> ProcessText.shortName(programs));
    }

    public List<ProcessKey> keys() {
        return programs.stream().map(ProcessSnapshot::key).toList();
    }
}
