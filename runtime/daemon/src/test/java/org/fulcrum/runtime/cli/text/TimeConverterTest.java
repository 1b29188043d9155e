package org.fulcrum.runtime.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeConverterTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-02T10:00+01:00");

    @ParameterizedTest
    @CsvSource({
        "1h30m, 2026-03-02T07:30:00Z",
        "09:30, 2026-03-02T08:30:00Z",
        "now-1:30:00, 2026-03-02T07:30:00Z",
        "2d, 2026-02-28T09:00:00Z",
        "Today, 2026-03-01T23:00:00Z",
        "2026-03-01, 2026-02-28T23:00:00Z",
        "2026-03-01 12:00, 2026-03-01T11:00:00Z",
        "2026-03-01 12:00:05 +02:00, 2026-03-01T10:00:05Z",
        "2026-03-01T12:00:05.250Z, 2026-03-01T12:00:05.250Z",
        "2026-03-01 12:00:05 UTC, 2026-03-01T12:00:05Z"
    })
    void timeIsRead(String text, Instant expected) {
        assertEquals(Optional.of(expected), TimeConverter.parse(text, NOW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "1h30", "03-01", "2026-13-01", "2026-03-01 25:00", "2026-03-01 12:00 Mars"})
    void otherTextIsRefused(String text) {
        assertEquals(Optional.empty(), TimeConverter.parse(text, NOW));
    }
}
