package org.fulcrum.runtime.jobmanager.survey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartRowsTest {
    private static final Job FIRST = new Job("j-aaaaaaaaaaaa", "", "", 1, "ann", 0, 1, 0, 0, 0, "")
            .asFirstPart(
                    "job.sh",
                    Stream.of("n1", "n2")
                            .map(name -> new Part(name, name, "10.0.0.1", 24, "eth0", 1500, 2))
                            .toList());

    private static JobRow row(Job job, String state, String home) {
        return new JobRow(
                job.id(),
                "",
                state,
                home,
                "ann",
                1,
                "",
                1,
                7,
                List.of(new JobRow.Member(7, 1, home, "")),
                "",
                state.equals(JobRow.ENDED) ? "now" : null,
                null,
                "",
                List.of(),
                null,
                null,
                null,
                JobRow.partsOf(job),
                null);
    }

    @ParameterizedTest
    @CsvSource({
        "running, running, running",
        "running, moving, moving",
        "moving, in-doubt, in-doubt",
        "running, stored, stored",
        "ended, lost, ended"
    })
    void partsAreOneRowWithTheWorstState(String first, String second, String whole) {
        List<JobRow> rows = PartRows.join(List.of(row(FIRST.newPart(1), second, "n4"), row(FIRST, first, "n3")));

        assertEquals(
                List.of(FIRST.id() + " " + whole),
                rows.stream().map(row -> row.id() + " " + row.state()).toList());
        assertEquals(
                List.of("n3", "n4"),
                rows.getFirst().parts().stream().map(JobRow.PartRow::home).toList());
        assertEquals(2, rows.getFirst().processes().size());
    }

    @Test
    void missingPartMakesTheJobUnreachable() {
        JobRow job = PartRows.join(List.of(row(FIRST, JobRow.RUNNING, "n1"))).getFirst();

        assertEquals(JobRow.UNREACHABLE, job.state());
        assertTrue(job.detail().startsWith("its part n2"), job.detail());
    }
}
