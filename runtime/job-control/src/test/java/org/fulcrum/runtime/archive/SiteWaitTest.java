package org.fulcrum.runtime.archive;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SiteWaitTest {
    private final SiteWait wait = new SiteWait();

    @Test
    void waitEndsAfterItsTimeoutIfMembersStayUnknown() {
        assertFalse(wait.isOver(false, 0));
        assertFalse(wait.isOver(false, SiteWait.TIMEOUT_MILLIS - 1));
        assertTrue(wait.isOver(false, SiteWait.TIMEOUT_MILLIS));
        assertTrue(wait.isOver(false, 2 * SiteWait.TIMEOUT_MILLIS));
    }

    @Test
    void knownSiteGivesTheNextWaitTheWholeTimeout() {
        assertFalse(wait.isOver(false, 0));
        assertTrue(wait.isOver(true, 1));
        assertFalse(wait.isOver(false, SiteWait.TIMEOUT_MILLIS));
    }

    @Test
    void expiredWaitEndsAtOnce() {
        wait.expire();
        assertTrue(wait.isOver(false, 0));
    }
}
