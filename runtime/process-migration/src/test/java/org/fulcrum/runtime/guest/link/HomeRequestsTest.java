package org.fulcrum.runtime.guest.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Without delays between its requests, a program that cannot come home would be stopped 50 times per second. */
class HomeRequestsTest {
    private final List<String> sentReasons = new ArrayList<>();
    private final HomeRequests requests = new HomeRequests(cause -> sentReasons.add(cause.text()));

    @Test
    void firstRequestIsSentImmediately() {
        requests.noteFailure(5); // a move that the program has not requested
        requests.request("fork");
        requests.repeat();
        assertEquals(List.of("fork", "fork"), sentReasons);
    }

    @Test
    void delayDoublesAfterEachFailureUpToMaximum() {
        requests.request("fork");
        assertEquals(0, requests.delayMillis(5));
        long[] delays = {20, 40, 80, 160, 320, 640, 1280, 2560, 5120, 10_000, 10_000};
        for (long delay : delays) {
            requests.noteFailure(5);
            assertEquals(delay, requests.delayMillis(5));
        }
        for (int i = 0; i < 100; i++) {
            requests.noteFailure(5);
        }
        assertEquals(HomeRequests.MAX_DELAY_MILLIS, requests.delayMillis(5));
    }

    @Test
    void requestIsOverdueAfterSeveralRecentFailures() {
        requests.request("fork");
        for (int i = 0; i < HomeRequests.OVERDUE_FAILURES; i++) {
            assertFalse(requests.isOverdue(5));
            requests.noteFailure(5);
        }
        assertTrue(requests.isOverdue(5));
        assertFalse(requests.isOverdue(6 + HomeRequests.FAILURE_LIFETIME_NANOS));
    }

    @Test
    void oldFailureDelaysNoRequest() {
        requests.request("fork");
        requests.noteFailure(5);
        requests.noteFailure(5);
        long later = 6 + HomeRequests.FAILURE_LIFETIME_NANOS;
        assertEquals(0, requests.delayMillis(later));
        requests.noteFailure(later);
        assertEquals(HomeRequests.FIRST_DELAY_MILLIS, requests.delayMillis(later));
    }
}
