package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.util.Arrays;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.guest.pending.OutputWriter;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
import org.fulcrum.runtime.platform.CallLayout;

/** The home node's result of a forwarded call ({@link CallLayout}). Valid until the stream receives the next frame. */
final class CallResult {
    private static final int FIRST_BUFFER = CallLayout.RESULT_HEAD_BYTES + CallLayout.OUT_HEAD_BYTES;

    private final ReceivedFrame frame;
    private final PendingCall call;
    private final OutputWriter writer;
    private final long value;
    private final int flags;
    private final int bufferCount;
    private boolean written;
    private boolean faulted;

    CallResult(ReceivedFrame frame, PendingCall call, OutputWriter writer) throws IOException {
        this.frame = frame;
        this.call = call;
        this.writer = writer;
        value = frame.payloadLong(0);
        long flagsAndCount = frame.payloadLong(Long.BYTES);
        flags = (int) flagsAndCount;
        bufferCount = (int) (flagsAndCount >>> Integer.SIZE);
    }

    /** Returns the result at home, or a negative errno. */
    long value() {
        return value;
    }

    /** Returns the result flags of {@link CallLayout}. */
    int flags() {
        return flags;
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the first output buffer; empty if the result has none. */
    byte[] firstBuffer() throws IOException {
        return bufferCount == 0
                ? new byte[0]
                : Arrays.copyOfRange(
                        frame.payload(), FIRST_BUFFER, FIRST_BUFFER + lengthAt(CallLayout.RESULT_HEAD_BYTES));
    }

    /**
     * Writes the output buffers into the body's memory, unless that has been done. Returns the result for the program:
     * {@link #value}, or EFAULT.
     */
    long writeOutput() throws IOException {
        if (bufferCount > call.outs().count()) {
            throw new IOException("the home node sent " + bufferCount + " result buffers for a call with "
                    + call.outs().count());
        }
        long at = CallLayout.RESULT_HEAD_BYTES;
        for (int i = 0; i < bufferCount && !written; i++) {
            int length = lengthAt(at);
            at += CallLayout.OUT_HEAD_BYTES;
            faulted |= writer.write(call, i, frame.payloadAddress() + at, length) < 0;
            at += CallLayout.padded(length);
        }
        written = true;
        return faulted ? -Errno.EFAULT : value;
    }

    /** Returns the length of the buffer that begins at an offset of the payload. */
    private int lengthAt(long at) throws IOException {
        long length = frame.payloadLong((int) at);
        if (length < 0 || length > frame.length() - at - CallLayout.OUT_HEAD_BYTES) {
            throw new IOException("the home node sent a result buffer of " + length + " bytes in a shorter frame");
        }
        return (int) length;
    }
}
