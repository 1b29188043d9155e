package org.fulcrum.runtime.linux.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.fulcrum.runtime.abi.SignalNumbers;
import org.fulcrum.runtime.linux.trace.SignalFrames.Frame;
import org.fulcrum.runtime.platform.ProcessImage;
import org.junit.jupiter.api.Test;

/** {@code KernelsTest} tests the frames of the real kernel. */
class SignalFramesTest {
    private static final long TOP = 0x7ffc_0000_0018L;
    private static final int SIGSEGV = 11;

    private final ByteBuffer stack = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);

    private void putFrame(int at, Frame frame) {
        stack.putLong(at + 168, frame.returnAddress())
                .putShort(at + 184, (short) 0x33)
                .putLong(at + 224, TOP + at + 448)
                .putLong(at + 296, frame.signalMask());
    }

    @Test
    void findsTheFramesOfNestedHandlers() {
        Frame inner = new Frame(0x401000, 1);
        Frame outer = new Frame(0x7f00_0000_0a00L, 0);
        putFrame(40, inner);
        putFrame(40 + 2048, outer);
        assertEquals(List.of(inner, outer), SignalFrames.find(stack.array(), TOP));
    }

    @Test
    void copyOfAContextIsNoFrame() {
        putFrame(40, new Frame(0x401000, 0));
        assertEquals(List.of(), SignalFrames.find(stack.array(), TOP + 4096));
    }

    @Test
    void frameIsInUseWhileTheThreadBlocksMoreThanBefore() {
        Frame frame = new Frame(0x401000, 0b101);
        assertTrue(frame.isInUseUnder(0b111));
        assertFalse(frame.isInUseUnder(0b101));
        assertFalse(frame.isInUseUnder(0b100));
    }

    @Test
    void crashHandlerThatBlocksNothingDoesNotMakeOldFramesCount() {
        assertFalse(SignalFrames.hasHandlerThatBlocksNothing(actionsWithNoDefer(SIGSEGV)));
        assertTrue(SignalFrames.hasHandlerThatBlocksNothing(actionsWithNoDefer(SignalNumbers.SIGUSR1)));
    }

    private static byte[] actionsWithNoDefer(int signal) {
        return ByteBuffer.allocate(64 * ProcessImage.SIGACTION_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong((signal - 1) * ProcessImage.SIGACTION_BYTES + 8, 0x40000000)
                .array();
    }
}
