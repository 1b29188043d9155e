package org.fulcrum.runtime.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.junit.jupiter.api.Test;

/** Tests how an interrupted system call is prepared for its repetition. */
class CaptureTest {
    private static Registers registersAfter(int nr, long result) {
        Registers r = new Registers(new long[Registers.COUNT]);
        r.origRax(nr);
        r.rax(result);
        r.rip(0x1002);
        return r;
    }

    /** If a signal handler runs first, the flags of that handler decide whether the call is repeated (signal(7)). */
    @Test
    void callThatKernelRestartsStaysUnchanged() {
        Registers r = registersAfter(Nr.READ, -Errno.ERESTARTSYS);
        Capture.prepareRestart(r, false);
        assertEquals(0x1002, r.rip());
        assertEquals(-Errno.ERESTARTSYS, r.rax());
        assertEquals(Nr.READ, r.origRax());
    }

    /** The kernel's data for restart_syscall(2) does not move to the next node. */
    @Test
    void interruptedPollIsRepeatedAsPoll() {
        Registers r = registersAfter(Nr.POLL, -Errno.ERESTART_RESTARTBLOCK);
        Capture.prepareRestart(r, false);
        assertEquals(-Errno.ERESTARTNOHAND, r.rax());
        assertEquals(Nr.POLL, r.origRax());
    }

    /** Only the call itself knows which signal handlers may run before its repetition. */
    @Test
    void callThatBlocksMoreSignalsThanItsThreadIsRewound() {
        Registers r = registersAfter(Nr.PPOLL, -Errno.ERESTARTNOHAND);
        Capture.prepareRestart(r, true);
        assertEquals(0x1000, r.rip());
        assertEquals(Nr.PPOLL, r.rax());
        assertEquals(-1, r.origRax());
    }

    @Test
    void finishedCallKeepsItsResult() {
        Registers r = registersAfter(Nr.READ, 17);
        Capture.prepareRestart(r, false);
        assertEquals(0x1002, r.rip());
        assertEquals(17, r.rax());
    }

    @Test
    void interruptedEpollWaitIsRepeated() {
        Registers r = registersAfter(Nr.EPOLL_WAIT, -Errno.EINTR);
        Capture.prepareRestart(r, false);
        assertEquals(-Errno.ERESTARTNOHAND, r.rax());
    }

    /** The kernel ends a read with EINTR if its socket has a timeout. */
    @Test
    void interruptedReadIsRepeated() {
        Registers r = registersAfter(Nr.READ, -Errno.EINTR);
        Capture.prepareRestart(r, false);
        assertEquals(-Errno.ERESTARTNOHAND, r.rax());
    }

    /** The kernel ends a connect with EINTR if its socket has a timeout. */
    @Test
    void interruptedConnectIsRepeated() {
        Registers r = registersAfter(Nr.CONNECT, -Errno.EINTR);
        Capture.prepareRestart(r, false);
        assertEquals(-Errno.ERESTARTNOHAND, r.rax());
    }

    @Test
    void interruptedOpenIsNotRepeated() {
        Registers r = registersAfter(Nr.OPENAT, -Errno.EINTR);
        Capture.prepareRestart(r, false);
        assertEquals(-Errno.EINTR, r.rax());
    }

    @Test
    void interruptedSleepContinuesWithRemainingTime() {
        Registers r = registersAfter(Nr.NANOSLEEP, -Errno.ERESTART_RESTARTBLOCK);
        r.argument(0, 0x5000);
        r.argument(1, 0x6000);
        Capture.prepareRestart(r, false);
        assertEquals(0x6000, r.argument(0));
    }

    @Test
    void sleepUntilAbsoluteTimeKeepsThatTime() {
        Registers r = registersAfter(Nr.CLOCK_NANOSLEEP, -Errno.ERESTARTNOHAND);
        r.argument(1, 1);
        r.argument(2, 0x5000);
        r.argument(3, 0x6000);
        Capture.prepareRestart(r, false);
        assertEquals(0x5000, r.argument(2));
    }

    @Test
    void threadOutsideSystemCallStaysUnchanged() {
        Registers r = registersAfter(-1, -Errno.ERESTARTSYS);
        Capture.prepareRestart(r, false);
        assertEquals(0x1002, r.rip());
    }
}
