package org.fulcrum.runtime.cli.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ConfigTextTest {
    private static String withSeed(String text) {
        return new ConfigText(text).with("seeds", "n1").text();
    }

    @Test
    void changeKeepsCommentsAndOtherKeys() {
        assertEquals(
                "#seeds=a\r\nseeds=n1  # rack 3\r\nspeed=2\r\n",
                withSeed("#seeds=a\r\n seeds : b  # rack 3\r\nspeed=2\r\n"));
    }

    @Test
    void changeReplacesAllLinesOfTheEntryThatCounts() {
        assertEquals("seeds=a\nseeds=n1\nspeed=2", withSeed("seeds=a\nseeds=b,\\\n  c\nspeed=2"));
        assertEquals("seeds=n1\nspeed=2", withSeed("seeds=\nspeed=2"));
    }

    @Test
    void newKeyGetsItsOwnLine() {
        assertEquals("speed=2\nseeds=n1\n", withSeed("speed=2"));
    }

    @Test
    void sameValueChangesNothing() {
        assertEquals("seeds = n1 ", withSeed("seeds = n1 "));
    }
}
