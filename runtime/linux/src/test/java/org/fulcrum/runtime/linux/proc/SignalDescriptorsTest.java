package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.api.Test;

/** Tests which signals stay at home for a signalfd, and which signals the listener takes. */
class SignalDescriptorsTest {
    /** The text is that of a file in /proc/PID/fdinfo (proc_pid_fdinfo(5)). */
    @Test
    void signalMaskIsReadFromFdinfo() {
        String text = "pos:\t0\nflags:\t02004002\nmnt_id:\t15\nino:\t2063\nsigmask:\t0000000200004000\n";
        assertEquals(0x2_0000_4000L, SignalDescriptors.mask(text));
        assertEquals(-1, SignalDescriptors.mask("sigmask:\tffffffffffffffff\n"));
        assertEquals(0, SignalDescriptors.mask("pos:\t0\n"));
    }

    @Test
    void listenerLeavesSignalsThatSignalfdReads() {
        long signalfdMask = SignalDescriptors.union(Map.of(3, Signals.bit(17), 5, Signals.bit(17) | Signals.bit(64)));
        long listenerMask = SignalDescriptors.listenerMask(signalfdMask);
        assertEquals(0, listenerMask & (Signals.bit(17) | Signals.bit(64) | Signals.bit(Signals.CANCEL)));
        assertEquals(Signals.bit(18), listenerMask & Signals.bit(18));
    }

    /** A control block without signals would belong to a mirror. */
    @Test
    void signalMaskOfListenerIsNeverEmpty() {
        assertNotEquals(0, SignalDescriptors.listenerMask(-1));
    }

    @Test
    void processWithoutSignalfdHasNoMasks() {
        assertEquals(
                Map.of(), SignalDescriptors.of((int) ProcessHandle.current().pid()));
        assertEquals(0, SignalDescriptors.signalfdMask(0));
    }

    @Test
    void sentSignalIsReadFromArgumentsOfCall() {
        assertEquals(Signals.bit(10), Signals.bitSentBy(Nr.KILL, new long[] {4711, 10, 0, 0, 0, 0}));
        assertEquals(Signals.bit(64), Signals.bitSentBy(Nr.TGKILL, new long[] {4711, 4712, 64, 0, 0, 0}));
        assertEquals(0, Signals.bitSentBy(Nr.KILL, new long[] {4711, 0, 0, 0, 0, 0}));
        assertEquals(0, Signals.bitSentBy(Nr.KILL, new long[] {4711, 65, 0, 0, 0, 0}));
        assertEquals(0, Signals.bitSentBy(Nr.READ, new long[] {3, 10, 10, 0, 0, 0}));
    }
}
