package org.fulcrum.runtime.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.junit.jupiter.api.Test;

/** Tests how the timeout of an interrupted wait is replaced by the remaining time. */
class InterruptedWaitsTest {
    private static final int TIMEOUT_ARGUMENT = 3;

    private static Registers repeatWithRemainingTime(long remainingNanos) {
        Registers r = new Registers(new long[Registers.COUNT]);
        r.origRax(-1);
        r.rax(Nr.EPOLL_PWAIT2);
        r.argument(TIMEOUT_ARGUMENT, 0x7000);
        InterruptedWaits.replaceByEpollPwait(r, remainingNanos);
        return r;
    }

    /** A signal handler that runs before the call would overwrite a timeout on the stack. */
    @Test
    void epollWithSignalMaskGetsTimeoutInRegister() {
        Registers r = repeatWithRemainingTime(4_999_000_001L);
        assertEquals(Nr.EPOLL_PWAIT, r.rax());
        assertEquals(5000, r.argument(TIMEOUT_ARGUMENT));
        assertEquals(0, repeatWithRemainingTime(0).argument(TIMEOUT_ARGUMENT));
        assertEquals(
                Integer.MAX_VALUE, repeatWithRemainingTime(Long.MAX_VALUE / 2).argument(TIMEOUT_ARGUMENT));
    }
}
