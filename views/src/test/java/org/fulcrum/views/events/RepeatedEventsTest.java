package org.fulcrum.views.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class RepeatedEventsTest {
    private static ClusterEvent move(int minutesAgo, ClusterEvent.Result result) {
        return new ClusterEvent(
                Samples.TAKEN_AT.minusSeconds(60L * minutesAgo).atOffset(ZoneOffset.UTC),
                ClusterEvent.Kind.MOVE,
                "n1",
                "n" + minutesAgo,
                Optional.of(new ProcessKey("n1", 7)),
                "sim",
                "ada",
                "root@n1",
                false,
                "",
                result,
                "n" + minutesAgo + " is full",
                List.of(),
                "",
                Optional.empty());
    }

    @Test
    void refusalsShareARowUntilTheyPause() {
        RepeatedEvents folded = RepeatedEvents.of(List.of(
                move(1, ClusterEvent.Result.REFUSED),
                move(2, ClusterEvent.Result.DONE),
                move(3, ClusterEvent.Result.DONE),
                move(20, ClusterEvent.Result.REFUSED),
                move(40, ClusterEvent.Result.REFUSED),
                move(200, ClusterEvent.Result.REFUSED)));

        assertEquals(
                List.of("refused ×3", "done", "done", "refused"),
                folded.events().stream().map(folded::result).toList());
    }
}
