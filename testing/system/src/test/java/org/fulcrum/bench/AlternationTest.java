package org.fulcrum.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.fulcrum.bench.Alternation.Turn;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AlternationTest {
    private final StringBuilder steps = new StringBuilder();

    private Callable<String> task(Turn turn, String letters) {
        return () -> {
            for (String letter : letters.split("")) {
                if (letter.equals("!")) {
                    throw new IOException("the probe has ended");
                }
                steps.append(letter);
                turn.pass();
            }
            return letters;
        };
    }

    @Test
    void tasksTakeTurnsAndTheLongerTaskEndsAlone() throws Exception {
        assertEquals(List.of("abcde", "12"), Alternation.run(turn -> task(turn, "abcde"), turn -> task(turn, "12")));
        assertEquals("a1b2cde", steps.toString());
    }

    @Test
    void failureIsReportedAfterTheOtherTaskHasEnded() {
        ExecutionException failed = assertThrows(
                ExecutionException.class, () -> Alternation.run(turn -> task(turn, "a!"), turn -> task(turn, "123")));
        assertEquals("java.io.IOException: the probe has ended", failed.getMessage());
        assertEquals("a123", steps.toString());
    }
}
