package org.fulcrum.runtime.job.move;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Reason;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobMovesTest {
    @ParameterizedTest
    @CsvSource({
        "job-scratch, LOAD, 1",
        "job-of-a-later-release, LOAD, 1",
        "job-stream, LOAD, 0",
        "cpu-held, LOAD, 0",
        "job-scratch, DRAIN, 0",
        "job-scratch, PLACEMENT, 0"
    })
    void warningThatMayChangeTheResultStopsOnlyTheBalance(String code, MoveCause cause, int blockers) {
        assertEquals(
                blockers,
                new JobMoves.Options(false, false, MoveTiming.DEFAULT, cause)
                        .blockersAmong(List.of(Reason.warning(code, "differs")))
                        .size());
    }
}
