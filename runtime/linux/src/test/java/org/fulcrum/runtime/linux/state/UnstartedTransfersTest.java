package org.fulcrum.runtime.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.junit.jupiter.api.Test;

/** Tests for which events a read or write waits that had not begun when its program came home. */
class UnstartedTransfersTest {
    private static final int POLLIN = 1;
    private static final int POLLOUT = 4;
    private static final long MSG_DONTWAIT = 0x40;

    private static int events(int nr, long... arguments) {
        Registers r = new Registers(new long[Registers.COUNT]);
        r.origRax(nr);
        for (int i = 0; i < arguments.length; i++) {
            r.argument(i, arguments[i]);
        }
        return UnstartedTransfers.events(r);
    }

    @Test
    void readsWaitForDataAndWritesForSpace() {
        assertEquals(POLLIN, events(Nr.READ, 3));
        assertEquals(POLLIN, events(Nr.ACCEPT4, 3));
        assertEquals(POLLIN, events(Nr.RECVFROM, 3, 0, 1, 0));
        assertEquals(POLLOUT, events(Nr.WRITEV, 3));
        assertEquals(POLLOUT, events(Nr.SENDMSG, 3, 0, 0));
    }

    @Test
    void callsThatNeverWaitHaveNoEvents() {
        assertEquals(0, events(Nr.RECVFROM, 3, 0, 1, MSG_DONTWAIT));
        assertEquals(0, events(Nr.SENDMSG, 3, 0, MSG_DONTWAIT));
        assertEquals(0, events(Nr.CLOSE, 3));
        assertEquals(0, events(-1));
    }
}
