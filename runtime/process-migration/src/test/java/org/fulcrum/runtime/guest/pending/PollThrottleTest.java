package org.fulcrum.runtime.guest.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PollThrottleTest {
    private static final long SHORT_GAP_NANOS = 5_000;
    private static final long LONG_GAP_NANOS = 2 * PollThrottle.MAX_GAP_NANOS;

    private final int calls = (int) Kernel.check(Kernel.call(Nr.EVENTFD2, 0, 0), "eventfd2");
    private final PollThrottle throttle = new PollThrottle(calls);
    private long now = 1_000_000_000;

    @AfterEach
    void close() {
        throttle.close();
        Descriptors.close(calls);
    }

    private int countPauses(int polls, long gapNanos) {
        int pauses = 0;
        for (int i = 0; i < polls; i++) {
            now += gapNanos;
            pauses += throttle.isPauseDue(now) ? 1 : 0;
            throttle.noteAnswer(now);
        }
        return pauses;
    }

    @Test
    void continuousPollingIsPausedRegularly() {
        // The first poll has no gap before it.
        assertEquals(0, countPauses(PollThrottle.POLLS_BEFORE_FIRST_PAUSE, SHORT_GAP_NANOS));
        assertEquals(1 + 3, countPauses(1 + 3 * PollThrottle.POLLS_PER_PAUSE, SHORT_GAP_NANOS));
    }

    @Test
    void pollingWithWorkBetweenPollsIsNeverPaused() {
        assertEquals(0, countPauses(100 * PollThrottle.POLLS_BEFORE_FIRST_PAUSE, LONG_GAP_NANOS));
    }

    @Test
    void occasionalLongGapsDoNotPreventPauses() {
        int pauses = 0;
        for (int i = 0; i < 10; i++) {
            pauses += countPauses(PollThrottle.POLLS_BEFORE_FIRST_PAUSE, SHORT_GAP_NANOS);
            pauses += countPauses(1, LONG_GAP_NANOS);
        }
        assertTrue(pauses > 10, () -> "continuous polling was not paused often enough");
    }

    @Test
    void anotherCallResetsNumberOfPolls() {
        countPauses(PollThrottle.POLLS_BEFORE_FIRST_PAUSE, SHORT_GAP_NANOS);
        throttle.reset();
        assertEquals(0, countPauses(PollThrottle.POLLS_BEFORE_FIRST_PAUSE - 1, SHORT_GAP_NANOS));
    }

    @Test
    void reportFromHomeEndsPause() {
        throttle.wake();
        long began = System.nanoTime();
        throttle.pause(); // returns immediately
        throttle.pause(); // the earlier wake-up has no effect any more, so this pause is complete
        assertFalse(System.nanoTime() - began < PollThrottle.MAX_PAUSE_MILLIS * 900_000L);
    }
}
