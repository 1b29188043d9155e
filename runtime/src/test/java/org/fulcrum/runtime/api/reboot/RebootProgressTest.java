package org.fulcrum.runtime.api.reboot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RebootProgressTest {
    private static final Instant START = Instant.ofEpochSecond(1_000);

    /** All stages have begun one minute after the start. */
    private static Optional<Long> expectedMinutes(String stop, RebootStage... stages) {
        List<RebootProgress.Node> nodes = Stream.of(stages)
                .map(stage -> new RebootProgress.Node("n", stage, START.plusSeconds(60), ""))
                .toList();
        return new RebootProgress("running", "", "root", "", START, false, stop, nodes, List.of())
                .expectedEnd()
                .map(end -> Duration.between(START, end).toMinutes());
    }

    @Test
    void endFollowsThePaceSoFar() {
        assertEquals(
                Optional.of(3L), expectedMinutes("", RebootStage.DONE, RebootStage.REBOOTING, RebootStage.WAITING));
        assertEquals(
                Optional.of(2L),
                expectedMinutes("cancelled", RebootStage.DONE, RebootStage.REBOOTING, RebootStage.WAITING));
    }

    @Test
    void endIsUnknownAtFirstAndWhileAJobStays() {
        assertEquals(Optional.empty(), expectedMinutes("", RebootStage.REBOOTING, RebootStage.WAITING));
        assertEquals(Optional.empty(), expectedMinutes("", RebootStage.DONE, RebootStage.BLOCKED));
    }
}
