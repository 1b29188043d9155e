package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ShownOutputTest {
    private final ShownOutput shown = new ShownOutput();

    @Test
    void timesFiguresAndWidthsMayDiffer() {
        assertTrue(shown.matches(
                "n1  12:00:01  moved 3.1 MiB in 950 ms, …", "n1 09:10:11 moved 80 KiB in 1.2 s, frozen\n"));
    }

    @Test
    void nodesStatusesAndFurtherLinesMustNotDiffer() {
        assertFalse(shown.matches("moved to n2", "moved to n3"));
        assertFalse(shown.matches("status 0", "status 74"));
        assertFalse(shown.matches("moved", "moved\nwarning"));
        assertFalse(shown.matches("", "warning"));
    }

    @Test
    void laterCommandsAndOutputHaveTheRealNames() {
        assertTrue(shown.matches("j-k3v9x2mqa7fd 4711", "j-abcdefghijkl 86"));

        assertEquals("wait j-abcdefghijkl n1:86", shown.withRealWords("wait j-k3v9x2mqa7fd n1:4711"));
        assertFalse(shown.matches("4711", "87"));
    }
}
