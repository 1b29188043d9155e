package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import org.junit.jupiter.api.Test;

class TimerValuesTest {
    private static byte[] timer(long seconds, long fraction) {
        return longs(7, 8, seconds, fraction).array();
    }

    @Test
    void alarmLosesThePassedTimeAndFiresIfItIsOverdue() {
        assertArrayEquals(timer(1, 750_000), TimerValues.after(timer(3, 250_000), 1_500_000_000));
        assertArrayEquals(timer(0, 1), TimerValues.after(timer(1, 0), 2_000_000_000));
    }

    @Test
    void timerThatIsOffStaysOff() {
        assertArrayEquals(new byte[32], TimerValues.after(new byte[32], 5));
        assertArrayEquals(timer(0, 0), TimerValues.absolute(timer(0, 0), 5));
    }

    @Test
    void periodicAlarmWhoseSignalIsPendingStaysOn() {
        assertArrayEquals(timer(0, 1), TimerValues.after(timer(0, 0), 5));
    }

    @Test
    void absoluteTimeDoesNotOverflow() {
        assertArrayEquals(timer(4, 100_000_000), TimerValues.absolute(timer(1, 600_000_000), 2_500_000_000L));
        assertArrayEquals(
                timer(9_223_372_036L, 854_775_807), TimerValues.absolute(timer(9_223_372_036L, 0), 2_500_000_000L));
    }
}
