package org.fulcrum.runtime.api.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReasonMarksTest {
    @Test
    void writesTheWordsOfEarlierReleases() {
        assertEquals("leaves on the order of ann@n1", ReasonMarks.withPerson("leaves", "ann@n1"));
        assertEquals("begins job j-a, which gets a new home", ReasonMarks.ofJob("j-a"));
        assertEquals("restart: n1 has died", ReasonMarks.ofRestart("n1 has died"));
        assertEquals("reboot", ReasonMarks.ofReboot(""));
        assertEquals("reboot: kernel", ReasonMarks.ofReboot("kernel"));
    }

    @Test
    void readsTheWordsOfEarlierReleases() {
        assertEquals("ann@n1", ReasonMarks.personIn("leaves on the order of ann@n1"));
        assertEquals(Optional.of("j-a"), ReasonMarks.jobIn("begins job j-a, which gets a new home"));
        assertEquals(Optional.of("n1 has died"), ReasonMarks.restartIn("restart: n1 has died"));
        assertTrue(ReasonMarks.isOfReboot("reboot: kernel"));
        assertFalse(ReasonMarks.isOfReboot("rebooted by hand"));
    }
}
