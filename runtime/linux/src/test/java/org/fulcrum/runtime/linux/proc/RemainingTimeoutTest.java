package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.junit.jupiter.api.Test;

/** Shortens the timeouts of interrupted calls in the memory of this process. */
class RemainingTimeoutTest {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final int TIMER_ABSTIME = 1;

    private final NativeMemory timeout = new NativeMemory(16);

    /** Stores the timeout to which an argument of a call points. Returns the remaining timeout after 750 ms. */
    private String remainingAfter750Millis(int nr, int argument, long flags, long seconds, long fraction) {
        long[] arguments = new long[6];
        arguments[1] = flags;
        arguments[argument] = timeout.address();
        timeout.putLong(0, seconds);
        timeout.putLong(8, fraction);
        new RemainingTimeout(PID).shorten(nr, arguments, 750_000_000);
        return timeout.getLong(0) + " " + timeout.getLong(8);
    }

    @Test
    void timeoutsThatKernelWritesBackAreShortened() {
        assertEquals("1 500000000", remainingAfter750Millis(Nr.PPOLL, 2, 0, 2, 250_000_000));
        assertEquals("1 500000000", remainingAfter750Millis(Nr.PSELECT6, 4, 0, 2, 250_000_000));
        assertEquals("1 500000", remainingAfter750Millis(Nr.SELECT, 4, 0, 2, 250_000));
        assertEquals("1 500000000", remainingAfter750Millis(Nr.NANOSLEEP, 1, 0, 2, 250_000_000));
        assertEquals("1 500000000", remainingAfter750Millis(Nr.CLOCK_NANOSLEEP, 3, 0, 2, 250_000_000));
    }

    @Test
    void timeoutNeverBecomesNegative() {
        assertEquals("0 0", remainingAfter750Millis(Nr.PPOLL, 2, 0, 0, 1));
    }

    @Test
    void otherTimeoutsStayUnchanged() {
        assertEquals("2 0", remainingAfter750Millis(Nr.CLOCK_NANOSLEEP, 3, TIMER_ABSTIME, 2, 0));
        assertEquals("2 0", remainingAfter750Millis(Nr.FUTEX, 3, 0, 2, 0));
        assertEquals("-1 0", remainingAfter750Millis(Nr.PPOLL, 2, 0, -1, 0));
    }
}
