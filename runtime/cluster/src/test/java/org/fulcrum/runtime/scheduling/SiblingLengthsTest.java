package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiblingLengthsTest {
    private static final ProcessKey FIRST = new ProcessKey("n1", 1);
    private static final ProcessKey NEXT = new ProcessKey("n1", 2);

    private final SiblingLengths lengths = new SiblingLengths();

    @ParameterizedTest
    @CsvSource({
        "400, cc, 100, true",
        "400, cc, 1000, false",
        "400, ld, 100, false",
        "1500, cc, 100, false",
        "9000, cc, 100, false"
    })
    void childStaysOnlyWhileItResemblesAShortSibling(long awayMillis, String kind, long usedMillis, boolean stays) {
        long endNanos = TimeUnit.MILLISECONDS.toNanos(awayMillis);
        assertFalse(lengths.endsSoon(FIRST, "cc", 100, 0));
        lengths.update(_ -> Optional.of(Residency.AWAY), _ -> 100, endNanos);
        lengths.update(_ -> Optional.empty(), _ -> 0, endNanos);
        assertFalse(lengths.isWatching());
        assertEquals(stays, lengths.endsSoon(NEXT, kind, usedMillis, endNanos));
    }
}
