package org.fulcrum.views.processes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.kit.data.ProgramEntry;

/**
 * Arranges programs below their jobs. Immutable.
 *
 * @param openJobs ids of the jobs whose processes the user wants to see
 * @param showsEnded whether jobs that have ended get rows
 */
record JobTree(Set<String> openJobs, boolean showsEnded) {
    /** The tree in which all jobs are closed. */
    static final JobTree CLOSED = new JobTree(Set.of(), false);

    /** Returns a copy in which one job is open or closed. */
    JobTree with(String id, boolean isOpen) {
        Set<String> ids = new HashSet<>(openJobs);
        if (isOpen) {
            ids.add(id);
        } else {
            ids.remove(id);
        }
        return new JobTree(Set.copyOf(ids), showsEnded);
    }

    /** Returns the job below which a program belongs. */
    static Optional<JobEntry> parentOf(ProgramEntry program, JobIndex jobs) {
        return program.running() == null || program.job().isPresent()
                ? Optional.empty()
                : jobs.groupOf(program.key()).map(jobs::whole);
    }

    /** Returns the rows, in no order. If the filter accepts only some processes of a job, the job shows these. */
    List<ProgramEntry> select(List<ProgramEntry> programs, JobIndex jobs, Predicate<ProgramEntry> filter) {
        Map<String, ProgramEntry> matching = new HashMap<>();
        jobs.wholeJobs().stream()
                .filter(job -> job.hasEnded() ? showsEnded : job.isGroup() || job.isStored())
                .map(ProgramEntry::of)
                .filter(filter)
                .forEach(row -> matching.put(row.job().orElseThrow().id(), row));
        List<ProgramEntry> rows = new ArrayList<>(matching.values());
        Set<String> added = new HashSet<>();
        for (ProgramEntry program : programs) {
            Optional<JobEntry> job = parentOf(program, jobs);
            if (job.isPresent() && matching.containsKey(job.get().id())) {
                if (openJobs.contains(job.get().id())) {
                    rows.add(program);
                }
            } else if (filter.test(program)) {
                job.filter(parent -> added.add(parent.id()))
                        .map(ProgramEntry::of)
                        .ifPresent(rows::add);
                rows.add(program);
            }
        }
        return rows;
    }

    /** Moves each process below its job, and keeps the order otherwise. */
    static List<ProgramEntry> nest(List<ProgramEntry> sorted, JobIndex jobs) {
        Map<String, List<ProgramEntry>> children = new HashMap<>();
        List<ProgramEntry> tops = new ArrayList<>(sorted.size());
        sorted.forEach(row -> parentOf(row, jobs)
                .map(job -> children.computeIfAbsent(job.id(), _ -> new ArrayList<>()))
                .orElse(tops)
                .add(row));
        List<ProgramEntry> rows = new ArrayList<>(sorted.size());
        for (ProgramEntry top : tops) {
            rows.add(top);
            top.job().ifPresent(job -> rows.addAll(children.getOrDefault(job.id(), List.of())));
        }
        return rows;
    }
}
