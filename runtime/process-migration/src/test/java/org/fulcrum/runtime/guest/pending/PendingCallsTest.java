package org.fulcrum.runtime.guest.pending;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.body.SeccompListener;
import org.junit.jupiter.api.Test;

/** Tests what is recorded about interrupted calls. */
class PendingCallsTest {
    private static final int THREAD = 7;

    private final PendingCalls pendingCalls = new PendingCalls(new SeccompListener(-1), 1);

    @Test
    void restartedCallCountsAsBegunUntilHandlerRuns() {
        pendingCalls.noteIfBegun(THREAD, -Errno.ERESTARTSYS);
        assertTrue(pendingCalls.hadBegun(THREAD));
        pendingCalls.noteIfBegun(THREAD, -Errno.ERESTARTNOHAND);
        assertTrue(pendingCalls.hadBegun(THREAD));
        pendingCalls.handlerStarted(THREAD);
        assertFalse(pendingCalls.hadBegun(THREAD));
    }

    /** Otherwise, the next call would end with EINTR, although it never waits. */
    @Test
    void callThatIsAlwaysRepeatedHadNotBegun() {
        pendingCalls.noteIfBegun(THREAD, -Errno.ERESTARTSYS);
        pendingCalls.noteIfBegun(THREAD, -Errno.ERESTARTNOINTR);
        assertFalse(pendingCalls.hadBegun(THREAD));
    }
}
