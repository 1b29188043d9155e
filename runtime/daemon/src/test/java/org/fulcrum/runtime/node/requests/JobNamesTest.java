package org.fulcrum.runtime.node.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobNamesTest {
    private static final List<JobRow> JOBS = List.of(JobJson.GSON.fromJson("""
            [{"id": "j-a", "name": "render", "uid": 1, "user": "ann", "state": "running"},
             {"id": "j-b", "name": "render", "uid": 2, "user": "bob", "state": "stored"},
             {"id": "j-c", "name": "render", "uid": 1, "ended": "2026-03-01T12:00:00Z"},
             {"id": "j-d", "name": "done", "uid": 1, "ended": "2026-03-01T12:00:00.5Z"},
             {"id": "j-e", "name": "done", "uid": 1, "ended": "2026-03-01T12:00:00Z"},
             {"id": "j-f", "name": "batch", "uid": 2, "slurm": {"id": "12"}},
             {"id": "j-g", "name": "batch", "uid": 2, "slurm": {"id": "12"}},
             {"id": "j-h", "name": "13", "uid": 1},
             {"id": "j-i", "name": "", "uid": 1}]
            """, JobRow[].class));

    @ParameterizedTest
    @CsvSource({
        "render, j-a",
        "render/n2, j-a/n2",
        "done, j-d",
        "batch, slurm/12",
        "12, slurm/12",
        "13,",
        "'',",
        "rend,"
    })
    void wordNamesOneJobOfAUser(String word, @Nullable String id) throws OperatorException {
        assertEquals(Optional.ofNullable(id), new JobNames(JOBS, new Caller("ann", Role.VIEWER, "n1", 1)).find(word));
    }

    @Test
    void ambiguousNameListsTheLivingCandidates() {
        JobNames names = new JobNames(JOBS, new Caller("ann", Role.OPERATOR, "n1", 1));

        assertEquals(
                "'render' fits 2 jobs: j-a (ann, running), j-b (bob, stored); give an id, or select all of them with --name",
                assertThrows(OperatorException.class, () -> names.find("render"))
                        .getMessage());
    }
}
