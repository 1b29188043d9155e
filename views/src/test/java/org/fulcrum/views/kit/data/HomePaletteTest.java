package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HomePaletteTest {
    @Test
    void theNodeNumberNotTheRequestOrderSelectsTheColour() {
        HomePalette palette = new HomePalette();
        assertEquals(2, palette.colourNumber("n3"));
        assertEquals(0, palette.colourNumber("n1"));
        assertEquals("home-1", palette.styleClass("n2"));
    }

    @Test
    void aNodeKeepsItsColourWhenOtherNodesAreAdded() {
        HomePalette palette = new HomePalette();
        int before = palette.colourNumber("login");
        for (int i = 0; i < 50; i++) {
            palette.colourNumber("node" + i);
        }
        assertEquals(before, palette.colourNumber("login"));
    }

    @Test
    void nodesWithTheSameNumberGetDifferentColours() {
        HomePalette palette = new HomePalette();
        assertNotEquals(palette.colourNumber("a1"), palette.colourNumber("b1"));
    }

    @Test
    void allColoursAreUsedBeforeOneIsShared() {
        HomePalette palette = new HomePalette();
        Set<Integer> used = new HashSet<>();
        for (int i = 0; i < HomePalette.SIZE; i++) {
            used.add(palette.colourNumber("rack" + i + "-a"));
        }
        assertEquals(HomePalette.SIZE, used.size());
        assertTrue(palette.colourNumber("one-more") < HomePalette.SIZE);
    }

    @Test
    void aNodeNameWithAVeryLongNumberGetsAColour() {
        assertTrue(new HomePalette().colourNumber("n99999999999999999999") < HomePalette.SIZE);
    }
}
