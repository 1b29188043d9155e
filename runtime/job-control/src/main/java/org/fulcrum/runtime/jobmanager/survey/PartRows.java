package org.fulcrum.runtime.jobmanager.survey;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Job;

/** Joins the reports about the parts of a job into one row. Does no I/O. */
public final class PartRows {
    /** While the first part lives, the first of these states that any part has is the job's state. */
    private static final List<String> STATES =
            List.of(JobRow.IN_DOUBT, "lost", JobRow.UNREACHABLE, JobRow.MOVING, JobRow.STORED);

    private PartRows() {}

    /** Returns one row per job. If the first part is missing, the others keep their rows. */
    public static List<JobRow> join(List<JobRow> rows) {
        Map<String, JobRow> byId = rows.stream().collect(Collectors.toMap(JobRow::id, row -> row));
        return rows.stream()
                .filter(row -> row.id().equals(Job.wholeId(row.id())) || !byId.containsKey(Job.wholeId(row.id())))
                .map(row -> row.parts().isEmpty() || row.hasAllParts() ? row : whole(row, byId))
                .toList();
    }

    private static JobRow whole(JobRow first, Map<String, JobRow> byId) {
        List<JobRow.PartRow> parts = first.parts().stream()
                .map(part -> Optional.ofNullable(byId.get(part.id()))
                        .map(row -> new JobRow.PartRow(
                                part.name(), part.id(), row.state(), row.home(), row.pid(), row.processes()))
                        .orElse(part))
                .toList();
        Optional<JobRow.PartRow> decisive = STATES.stream()
                .filter(_ -> first.ended() == null)
                .flatMap(state -> parts.stream().filter(part -> part.state().equals(state)))
                .findFirst();
        boolean areAllAlike = parts.stream().allMatch(part -> part.state().equals(first.state()));
        return new JobRow(
                first.id(),
                first.name(),
                decisive.map(JobRow.PartRow::state).orElse(first.state()),
                first.home(),
                first.user(),
                first.uid(),
                first.command(),
                first.epoch(),
                first.pid(),
                parts.stream().flatMap(part -> part.processes().stream()).toList(),
                first.started(),
                first.ended(),
                first.status(),
                decisive.filter(_ -> !areAllAlike)
                        .map(part -> describe(part, byId))
                        .orElse(first.detail()),
                first.scratchDirectories(),
                first.slurm(),
                first.scratchReturn(),
                first.stored(),
                parts,
                first.checkpoint());
    }

    private static String describe(JobRow.PartRow part, Map<String, JobRow> byId) {
        String detail =
                Optional.ofNullable(byId.get(part.id())).map(JobRow::detail).orElse("no node that answers has it");
        return "its part " + part.name() + " is " + part.state() + (detail.isEmpty() ? "" : ": " + detail);
    }
}
