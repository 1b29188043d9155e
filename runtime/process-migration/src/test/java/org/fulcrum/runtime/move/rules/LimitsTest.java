package org.fulcrum.runtime.move.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;
import org.junit.jupiter.api.Test;

/** Tests that a refusal names the limit that a program or a node exceeds. */
class LimitsTest {
    @Test
    void programAtAllLimitsIsAccepted() {
        assertEquals(List.of(), Limits.ofSizes(Limits.MAX_THREADS, Limits.MAX_MAPPINGS, 1 << 20, Limits.MAX_PAGE_RUNS));
    }

    @Test
    void eachExceededLimitIsNamed() {
        assertEquals(
                List.of(
                        "the process has 8,001 threads; at most 8,000 can move",
                        "the process has 65,530 mappings; at most 65,514 can move",
                        "the process has 32,000,001 separate ranges of pages; at most 32,000,000 can move"),
                Limits.ofSizes(8_001, 65_530, 65_530, 32_000_001).stream()
                        .map(Reason::text)
                        .toList());
    }

    @Test
    void fullNodeRefusesOneMoreProgram() {
        assertEquals(Optional.empty(), Limits.ofHost("n2", Limits.MAX_GUESTS - 1));
        assertEquals(
                "host-full",
                Limits.ofHost("n2", Limits.MAX_GUESTS).orElseThrow().code());
        assertEquals(Optional.empty(), Limits.ofHome("n1", Limits.MAX_AWAY - 1));
        assertEquals(
                "home-full", Limits.ofHome("n1", Limits.MAX_AWAY).orElseThrow().code());
    }
}
