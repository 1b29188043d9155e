package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class NodeWordsTest {
    @Test
    void sizesGetTheUnitsOfTheConsole() {
        assertEquals(
                "n2 has 954 MiB free, the process needs 1.43 MiB",
                NodeWords.of("n2 has 1000 MB free, the process needs 1.5 MB"));
    }

    @Test
    void causeDoesNotRepeatThatTheMoveWasRefused() {
        assertEquals("n2 is drained", NodeWords.cause("refused: refused: n2 is drained"));
    }
}
