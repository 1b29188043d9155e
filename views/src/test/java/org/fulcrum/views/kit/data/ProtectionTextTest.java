package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectionTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            600000  | 200 | ''                                  | false | Checkpoints every 10 min. The last usable one is 3 min old.
            90000   | 200 | its latest checkpoint has failed: x | true  | Checkpoints every 1 min 30 s. The last usable one is 3 min old; its latest checkpoint has failed: x.
            3600000 |     | it is unprotected: it uses io_uring | true  | Checkpoints every 1 h. No usable checkpoint: it uses io_uring.
            5000    |     | ''                                  | true  | Checkpoints every 5 s. No usable checkpoint yet.
            0       |     | it is unprotected: it uses a pipe   | true  | No usable checkpoint: it uses a pipe.
            """)
    void textHasTheIntervalAndTheAgeOrTheCause(
            long interval, @Nullable Integer ageSeconds, String problem, boolean needsAttention, String expected) {
        JobSnapshot.Checkpoints checkpoints = new JobSnapshot.Checkpoints(
                interval, Optional.ofNullable(ageSeconds).map(Instant.EPOCH::minusSeconds), problem);
        assertEquals(expected, ProtectionText.of(checkpoints, Instant.EPOCH));
        assertEquals(needsAttention, ProtectionText.needsAttention(checkpoints));
    }
}
