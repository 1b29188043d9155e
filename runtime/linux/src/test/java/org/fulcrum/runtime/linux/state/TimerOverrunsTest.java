package org.fulcrum.runtime.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.junit.jupiter.api.Test;

/** Merges the signals of a timer. A queue contains at most one of them, which counts the timer's expirations. */
class TimerOverrunsTest {
    private static final int SIGALRM = 14;
    private static final int SI_TIMER = -2;
    private static final int SI_USER = 0;

    private static byte[] info(int code, int timer, int overrun) {
        return ByteBuffer.allocate(Ptrace.SIGINFO_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0, SIGALRM)
                .putInt(8, code)
                .putInt(16, timer)
                .putInt(20, overrun)
                .array();
    }

    @Test
    void mergedSignalCountsAllExpirationsOfTimer() {
        List<byte[]> merged = TimerOverruns.mergeByTimer(
                List.of(info(SI_TIMER, 1, 4), info(SI_TIMER, 2, 0), info(SI_TIMER, 1, 0), info(SI_TIMER, 1, 2)));
        assertEquals(List.of(1, 2), merged.stream().map(SignalInfo::timerId).toList());
        assertEquals(List.of(8, 0), merged.stream().map(SignalInfo::overrun).toList());
    }

    @Test
    void signalsWithoutTimerAreNotMerged() {
        List<byte[]> sent = List.of(info(SI_USER, 1, 0), info(SI_USER, 1, 0));
        assertEquals(sent, TimerOverruns.mergeByTimer(sent));
    }
}
