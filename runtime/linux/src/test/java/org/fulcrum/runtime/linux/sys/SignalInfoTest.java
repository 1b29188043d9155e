package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Reads fields of a siginfo. Hides its code from a queue that would reject the code, and restores it. */
class SignalInfoTest {
    private static byte[] info(int signal, int code) {
        return ByteBuffer.allocate(128)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(signal)
                .putInt(0)
                .putInt(code)
                .putInt(0)
                .putInt(4711)
                .array();
    }

    @Property
    void hiddenCodeCanBeRestored(
            @ForAll @IntRange(min = 1, max = 64) int signal, @ForAll @IntRange(min = -6, max = 0x80) int code) {
        byte[] original = info(signal, code);
        byte[] hidden = SignalInfo.hideCode(original);
        assertTrue(SignalInfo.code(hidden) < 0);
        assertFalse(SignalInfo.threadDirected(hidden));
        assertEquals(signal, SignalInfo.signal(hidden));
        assertArrayEquals(original, SignalInfo.restoreCode(hidden));
    }

    @Example
    void codeOfQueuedSignalIsNotHidden() {
        assertFalse(SignalInfo.hasHiddenCode(SignalInfo.hideCode(info(34, -1))));
    }

    @Example
    void faultsAreDistinguishedFromSentSignals() {
        assertTrue(SignalInfo.synchronousFault(info(11, 1)));
        assertFalse(SignalInfo.synchronousFault(info(11, 0)));
        assertFalse(SignalInfo.synchronousFault(info(10, 1)));
        assertTrue(SignalInfo.threadDirected(info(10, -6)));
    }
}
