package org.fulcrum.runtime.guest;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.guest.KillOrder.Stage;
import org.junit.jupiter.api.Test;

/** Tests the order of guests with the kernel's formula: share of the memory in thousandths, plus the adjustment. */
class KillOrderTest {
    private static long score(Stage stage, long share) {
        return share + KillOrder.adjustment(stage, share, 1000);
    }

    @Test
    void smallNewcomerGoesBeforeLargeSettledGuest() {
        assertTrue(score(Stage.ARRIVING, 0) > score(Stage.NEWCOMER, 900));
        assertTrue(score(Stage.NEWCOMER, 0) > score(Stage.SETTLED, 900));
    }

    @Test
    void largestGuestOfStageGoesFirst() {
        assertTrue(score(Stage.SETTLED, 300) > score(Stage.SETTLED, 100));
    }

    @Test
    void smallGuestGoesBeforeLargeProgramOfTheNode() {
        assertTrue(score(Stage.SETTLED, 0) > 850);
    }
}
