package org.fulcrum.runtime.jobmanager.survey;

import static org.fulcrum.runtime.jobmanager.survey.PartSamples.row;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PartSearchTest {
    private static final JobRow FIRST = row(0, JobRow.RUNNING, "n1", 1);
    private static final JobRow THIRD = row(2, JobRow.RUNNING, "n3", 1);

    private final List<String> asked = new ArrayList<>();

    private List<JobRow> search(JobRow first, Map<String, List<JobRow>> reports) {
        Function<String, List<JobRow>> ask = place -> {
            asked.add(place);
            return reports.getOrDefault(place, List.of());
        };
        return new PartSearch(
                        nodes -> nodes.stream()
                                .flatMap(node -> ask.apply(node).stream())
                                .toList(),
                        () -> ask.apply("storage"),
                        () -> ask.apply("site"))
                .furtherParts(first);
    }

    @Test
    void movedPartIsFoundThroughItsFormerHome() {
        JobRow moved = row(1, JobRow.RUNNING, "n5", 2);
        assertEquals(
                List.of(moved, THIRD),
                search(
                        FIRST,
                        Map.of(
                                "n2",
                                List.of(row(1, JobRow.UNREACHABLE, "n5", 2)),
                                "n3",
                                List.of(THIRD),
                                "n5",
                                List.of(moved))));
        assertEquals(List.of("n2", "n3", "n5"), asked);
    }

    @Test
    void storedPartsNeedOneQuestion() {
        List<JobRow> stored = List.of(row(2, JobRow.STORED, "", 2), row(1, JobRow.STORED, "", 2));
        assertEquals(stored.reversed(), search(row(0, JobRow.STORED, "", 2), Map.of("storage", stored)));
        assertEquals(List.of("storage"), asked);
    }

    @Test
    void siteIsAskedIfAFormerHomeIsOff() {
        JobRow moved = row(1, JobRow.RUNNING, "n5", 2);
        assertEquals(
                List.of(moved, THIRD),
                search(FIRST, Map.of("n3", List.of(THIRD), "site", List.of(FIRST, THIRD, moved))));
        assertEquals(List.of("n2", "n3", "site"), asked);
    }
}
