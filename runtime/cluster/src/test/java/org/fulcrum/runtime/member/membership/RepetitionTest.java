package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepetitionTest {
    private final Repetition repetition = new Repetition(3);

    private List<Integer> dueBeats(String value) {
        return IntStream.range(0, 10)
                .filter(_ -> repetition.isDue(value))
                .boxed()
                .toList();
    }

    @Test
    void valueIsSentOftenAfterAChangeAndRarelyLater() {
        assertEquals(List.of(0, 1, 2, 3, 6, 9), dueBeats("manual"));
        assertEquals(List.of(2, 5, 8), dueBeats("manual"));
        assertEquals(List.of(0, 1, 2, 3, 6, 9), dueBeats("full"));
    }
}
