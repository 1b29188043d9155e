package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmTextTest {
    @ParameterizedTest
    @CsvSource({
        "-5, < 1 min left",
        "60, 1 min left",
        "7199, 119 min left",
        "7200, 2 h left",
        "172799, 47 h left",
        "604800, 7 days left"
    })
    void remainingTimeIsRoundedDownToOneUnit(long seconds, String text) {
        assertEquals(text, SlurmText.remaining(Optional.of(Instant.ofEpochSecond(seconds)), Instant.EPOCH));
    }
}
