package org.fulcrum.runtime.api.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.junit.jupiter.api.Test;

class JobSnapshotTest {
    private static final JobSnapshot PART = new JobSnapshot(
            new JobKey("j-ap1", "n3", 7),
            "",
            "running",
            "ada",
            "mpirun",
            List.of(),
            Instant.EPOCH,
            Optional.empty(),
            "",
            List.of(),
            Optional.empty(),
            "",
            Optional.empty(),
            Optional.of(new JobSnapshot.Parts("j-a", List.of(new JobSnapshot.Part("n2", "j-ap1")))),
            Optional.empty());

    @Test
    void partsSurviveJson() {
        assertEquals(PART, ApiJson.read(ApiJson.write(PART), JobSnapshot.class));
    }
}
