package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.ZoneOffset;
import org.fulcrum.views.Samples;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EstimatesTest {
    @ParameterizedTest
    @CsvSource({
        "0.2, 1 ms",
        "71.1, 70 ms",
        "449, 400 ms",
        "960, 1 s",
        "3400, 3 s",
        "26000, 30 s",
        "58000, 1 min",
        "7000000, 2 h"
    })
    void durationHasOneDigit(double millis, String text) {
        assertEquals(text, Estimates.millis(millis));
    }

    @ParameterizedTest
    @CsvSource({"200, 200 B", "1010, 1.0 KiB", "15204352, 15 MiB", "1610612736, 1.5 GiB"})
    void sizeHasAtMostOneDecimal(long bytes, String text) {
        assertEquals(text, Estimates.bytes(bytes));
    }

    @ParameterizedTest
    @CsvSource({"100, 03:06", "86400, 'Jan 3, 03:04'"})
    void timeNamesAnotherDay(long seconds, String text) {
        assertEquals(text, Estimates.time(Samples.TAKEN_AT.plusSeconds(seconds), Samples.TAKEN_AT, ZoneOffset.UTC));
    }
}
