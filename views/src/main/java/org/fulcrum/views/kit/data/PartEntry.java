package org.fulcrum.views.kit.data;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;

/**
 * One part of a job, as the console knows it.
 *
 * @param name the first node of the part
 * @param report empty if no node that answers lists the part
 */
public record PartEntry(String name, String id, Optional<JobEntry> report) {

    /** Returns the parts of one job in their order, from the reports about some of them. */
    static List<PartEntry> of(List<JobEntry> reports) {
        Map<String, JobEntry> byId = reports.stream().collect(Collectors.toMap(JobEntry::id, report -> report));
        // The first part has the shortest id, and names all parts.
        return reports.stream()
                .sorted(Comparator.comparing(
                        JobEntry::id, Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder())))
                .flatMap(report -> report.job().parts().stream())
                .flatMap(parts -> parts.known().stream())
                .distinct()
                .map(part ->
                        new PartEntry(PlainText.of(part.name()), part.id(), Optional.ofNullable(byId.get(part.id()))))
                .toList();
    }

    /** Returns the present node; empty if the part is stored or has no report. */
    public String node() {
        return report.filter(part -> !part.isStored()).map(JobEntry::home).orElse("");
    }

    /** Returns the state in a few words. */
    public String state() {
        return report.map(JobEntry::state).orElse("not reported");
    }

    /** Returns the name and the place, such as {@code n2 on n4} or {@code n2 stored}. */
    public String place() {
        return name + " " + (node().isEmpty() ? state() : "on " + node());
    }
}
