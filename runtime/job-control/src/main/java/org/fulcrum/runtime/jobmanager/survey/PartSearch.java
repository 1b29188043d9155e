package org.fulcrum.runtime.jobmanager.survey;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;

/**
 * Finds the further parts of a job. Asks the parts' first nodes, and then the new homes that those nodes name. Asks the
 * whole site only if that does not find all parts.
 *
 * @param ofNodes returns the reports of some nodes
 * @param ofStorage returns the jobs in the checkpoint directory
 * @param ofSite returns the latest report of each job of the site
 */
record PartSearch(
        Function<List<String>, List<JobRow>> ofNodes, Supplier<List<JobRow>> ofStorage, Supplier<List<JobRow>> ofSite) {
    /** Returns the further parts that have a report, in their order. */
    List<JobRow> furtherParts(JobRow first) {
        List<JobRow.PartRow> wanted = first.parts().stream().skip(1).toList();
        if (wanted.isEmpty()) {
            return List.of();
        }
        List<JobRow> found = first.stored() == null ? followMoves(wanted) : select(wanted, ofStorage.get());
        boolean isComplete = found.size() == wanted.size()
                && found.stream().allMatch(part -> part.isSettled() && part.uid() == first.uid());
        return isComplete ? found : select(wanted, ofSite.get());
    }

    private List<JobRow> followMoves(List<JobRow.PartRow> wanted) {
        Set<String> asked = new HashSet<>(Set.of(Job.STORAGE));
        List<JobRow> reports = new ArrayList<>();
        List<JobRow> found = List.of();
        List<String> next =
                wanted.stream().map(JobRow.PartRow::name).filter(asked::add).toList();
        while (!next.isEmpty()) {
            reports.addAll(ofNodes.apply(next));
            found = select(wanted, new JobSurvey(reports, Set.of(), List.of()).latest());
            next = found.stream()
                    .filter(part -> part.state().equals(JobRow.UNREACHABLE))
                    .map(JobRow::home)
                    .filter(asked::add)
                    .toList();
        }
        return found;
    }

    private static List<JobRow> select(List<JobRow.PartRow> wanted, List<JobRow> rows) {
        Map<String, JobRow> byId = rows.stream()
                .collect(Collectors.toMap(JobRow::id, row -> row, (a, b) -> a.epoch() >= b.epoch() ? a : b));
        return wanted.stream()
                .flatMap(part -> Stream.ofNullable(byId.get(part.id())))
                .toList();
    }
}
