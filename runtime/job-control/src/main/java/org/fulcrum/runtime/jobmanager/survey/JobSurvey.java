package org.fulcrum.runtime.jobmanager.survey;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.scratch.ReturnState;

/**
 * The answers of the nodes of a site about jobs.
 *
 * @param rows all reports; several nodes may report the same job
 * @param answered the nodes that have answered
 * @param silent the nodes that have not answered
 */
public record JobSurvey(List<JobRow> rows, Set<String> answered, List<String> silent) {
    /** The target of a move in progress is not the home yet, so its report counts least. */
    private static final Comparator<JobRow> PRECEDENCE = Comparator.comparing((JobRow row) ->
                    !row.state().equals(JobRow.MOVING) || !row.processes().isEmpty())
            .thenComparingLong(JobRow::epoch)
            .thenComparing(row -> !row.state().equals(JobRow.UNREACHABLE))
            .thenComparing(row -> row.stored() == null)
            .thenComparing(row -> row.checkpoint() != null)
            .thenComparing(row -> row.state().equals(JobRow.IN_DOUBT));

    /** Returns the latest report of each job, the oldest job first. */
    public List<JobRow> latest() {
        Map<String, JobRow> byId = new HashMap<>();
        rows.forEach(row -> byId.merge(row.id(), row, (a, b) -> PRECEDENCE.compare(a, b) >= 0 ? a : b));
        // Any user can make a directory with the id of a job. Without a label, it counts only for that user's own job.
        rows.stream()
                .filter(row -> row.stored() != null && row.epoch() == 0)
                .forEach(row -> byId.merge(
                        row.id(),
                        row,
                        (latest, _) -> latest.home().equals(Job.STORAGE) && latest.uid() == row.uid() ? row : latest));
        for (JobRow row : rows) {
            ReturnState report = row.scratchReturn();
            if (report != null) {
                byId.computeIfPresent(row.id(), (_, latest) -> latest.with(report));
            }
        }
        return byId.values().stream()
                .sorted(Comparator.comparing((JobRow row) -> Instant.parse(row.started()))
                        .thenComparing(JobRow::id))
                .toList();
    }

    /** Returns the latest reports, without the jobs that their last home has forgotten. */
    public List<JobRow> jobs() {
        return latest().stream()
                .filter(row -> !row.state().equals(JobRow.UNREACHABLE) || !answered.contains(row.home()))
                .toList();
    }
}
