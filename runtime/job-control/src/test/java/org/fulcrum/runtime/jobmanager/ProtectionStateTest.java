package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what users read about the protection of a job. */
class ProtectionStateTest {

    @ParameterizedTest
    @CsvSource({
        "true, '', '', '', false",
        "true, '', disk full, its latest checkpoint has failed: disk full, false",
        "false, '', '', '', false",
        "false, io_uring, '', it is unprotected: io_uring, true",
        "false, io_uring, disk full, it is unprotected: disk full, true"
    })
    void onlyAJobWithoutAUsableCheckpointHasLostItsProtection(
            boolean isUsable, String cause, String failure, String problem, boolean isLoss) {
        ProtectionState state =
                new ProtectionState(Optional.of(new JobCheckpoints.Status(isUsable, 1_000, 8, cause)), failure);
        assertEquals(
                List.of(problem, isLoss, isUsable),
                List.of(
                        state.problem().orElse(""),
                        state.loss().isPresent(),
                        state.checkpoint().isPresent()));
    }
}
