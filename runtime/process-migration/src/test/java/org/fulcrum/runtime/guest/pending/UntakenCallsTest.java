package org.fulcrum.runtime.guest.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.api.Test;

/** Tests the restart codes of calls that a signal or a move interrupts before their execution. */
class UntakenCallsTest {
    private static final long MASK = 0x2000;

    private static int restartCode(boolean begun, int nr, long... arguments) {
        long[] allArguments = new long[6];
        System.arraycopy(arguments, 0, allArguments, 0, arguments.length);
        return UntakenCalls.restartCode(nr, allArguments, begun);
    }

    /** Otherwise, a program that sets a timer and polls until the timer's signal arrives would wait forever. */
    @Test
    void signalInterruptsPoll() {
        assertEquals(Errno.ERESTARTNOHAND, restartCode(false, Nr.POLL, 0, 0, -1));
        assertEquals(Errno.ERESTARTNOHAND, restartCode(false, Nr.EPOLL_WAIT, 3, 0, 1, 1000));
        assertEquals(Errno.ERESTARTNOHAND, restartCode(false, Nr.PPOLL));
    }

    @Test
    void callThatDoesNotWaitRunsAfterSignalHandler() {
        assertEquals(Errno.ERESTARTNOINTR, restartCode(false, Nr.POLL, 0, 0, 0));
        assertEquals(Errno.ERESTARTNOINTR, restartCode(false, Nr.CLOSE, 3));
        assertEquals(Errno.ERESTARTNOINTR, restartCode(false, Nr.READ, 3, 0, 1));
    }

    /** For example, the call had waited before a move. */
    @Test
    void signalInterruptsCallThatHadBegun() {
        assertEquals(Errno.ERESTARTNOHAND, restartCode(true, Nr.POLL, 0, 0, 0)); // its timeout has expired
        assertEquals(Errno.ERESTARTNOHAND, restartCode(true, Nr.SEMOP, 1, 0, 1));
        assertEquals(Errno.ERESTARTNOHAND, restartCode(true, Nr.PPOLL, 0, 0, 0, MASK));
        assertEquals(Errno.ERESTARTSYS, restartCode(true, Nr.READ, 3, 0, 1), "SA_RESTART decides");
    }

    /** The call's own mask may block the signal. */
    @Test
    void newCallWithOwnSignalMaskIsRepeated() {
        assertEquals(Errno.ERESTARTNOINTR, restartCode(false, Nr.PPOLL, 0, 0, 0, MASK));
        assertEquals(Errno.ERESTARTNOINTR, restartCode(false, Nr.EPOLL_PWAIT, 3, 0, 1, -1, MASK));
    }
}
