package org.fulcrum.views.map.cards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class CardLayoutTest {
    private static final double FRAME = 150;

    @Test
    void fourNodesBecomeTwoRowsOfTwo() {
        CardLayout layout = CardLayout.of(List.of(4), 1000, 560, FRAME, false);

        assertEquals(2, layout.columns());
        assertTrue(2 * (FRAME + layout.chipRows() * ChipArea.ROW_HEIGHT) + CardLayout.GAP <= 560, layout::toString);
    }

    @Test
    void lanesDropTheirFiguresBeforeTheMapScrolls() {
        assertFalse(CardLayout.of(List.of(2, 2), 1200, 800, FRAME, false).hasShortHeaders());
        assertTrue(CardLayout.of(List.of(2, 2), 1200, 530, FRAME, false).hasShortHeaders());
    }

    @Test
    void wideCardsHaveTwoColumnsOfChips() {
        assertEquals(2, CardLayout.of(List.of(2), 1200, 560, FRAME, false).chipColumns());
        assertEquals(1, CardLayout.of(List.of(3), 1200, 560, FRAME, false).chipColumns());
    }
}
