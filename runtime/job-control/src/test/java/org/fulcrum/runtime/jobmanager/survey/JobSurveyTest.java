package org.fulcrum.runtime.jobmanager.survey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JobSurveyTest {
    private static final String TIME = "2026-01-01T00:00:00Z";

    private static JobRow row(String state, @Nullable Integer status, @Nullable ReturnState report) {
        return new JobRow(
                "j-a",
                "",
                state,
                "n2",
                "ann",
                5,
                "sh",
                2,
                0,
                List.of(),
                TIME,
                status == null ? null : TIME,
                status,
                "",
                List.of(),
                null,
                report,
                null,
                List.of(),
                null);
    }

    private static JobRow merged(int status, String returnState) {
        JobRow ofFirstHome = row(JobRow.UNREACHABLE, null, new ReturnState(returnState, "n1", "/tmp/a"));
        return new JobSurvey(List.of(ofFirstHome, row(JobRow.ENDED, status, null)), Set.of("n1", "n2"), List.of())
                .jobs()
                .getFirst();
    }

    @Test
    void jobHasNotEndedWhileItsFilesReturn() {
        JobRow job = merged(0, ReturnState.PENDING);

        assertEquals(JobRow.RUNNING, job.state());
        assertNull(job.ended());
        assertNull(job.status());
    }

    @Test
    void failedReturnChangesOnlyTheStatusOfASuccessfulJob() {
        assertEquals(74, merged(0, ReturnState.FAILED).status());
        assertEquals(3, merged(3, ReturnState.FAILED).status());
        assertEquals(0, merged(0, ReturnState.RENAMED).status());
        assertEquals("/tmp/a", merged(0, ReturnState.RENAMED).detail());
    }
}
