package org.fulcrum.runtime.lifecycle.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointTimesTest {
    @ParameterizedTest
    @CsvSource({"2, 600000, 60000", "2, 3000, 500", "2, 200, 200", "3, 600000, 600000"})
    void onlyANewJobGetsAnEarlyCheckpoint(long epoch, long intervalMillis, long expected) {
        Job job = new Job("j-a", "", "sh", 5, "ann", 0, epoch, 7, 0, 6, "")
                .with(new Protection(intervalMillis, List.of()));

        assertEquals(expected, CheckpointRule.firstDelayMillis(job));
    }
}
