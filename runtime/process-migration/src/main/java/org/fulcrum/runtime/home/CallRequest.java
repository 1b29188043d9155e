package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.EOFException;
import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
import org.fulcrum.runtime.platform.CallLayout;

/** A forwarded call that arrived from the host. Its bytes are valid only until the stream receives the next frame. */
final class CallRequest {

    private final ReceivedFrame frame;
    private final long sequence;
    private final int tid;
    private final int nr;
    private final long[] arguments = new long[6];
    private final int bufferCount;
    private final int[] argumentOf;
    private final int[] flags;
    private final int[] unit;
    private final int[] length;
    private final int[] pointerOffsets;
    private final long[] inputAddress;

    /**
     * Reads the frame that was just received.
     *
     * @param maxBytes maximum total size of all buffers, in bytes
     * @throws IOException if the lengths do not match the size of the frame
     */
    CallRequest(ReceivedFrame frame, long maxBytes) throws IOException {
        this.frame = frame;
        sequence = frame.sequence();
        long head = frame.payloadLong(CallLayout.TID);
        tid = (int) head;
        bufferCount = (int) (head >>> 32);
        nr = (int) frame.payloadLong(CallLayout.NR);
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = frame.payloadLong(CallLayout.ARGUMENTS + 8 * i);
        }
        if (bufferCount < 0 || bufferCount > CallLayout.MAX_BUFFERS) {
            throw new IOException(
                    "the host sent a call with " + bufferCount + " buffers; the maximum is " + CallLayout.MAX_BUFFERS);
        }
        argumentOf = new int[bufferCount];
        flags = new int[bufferCount];
        unit = new int[bufferCount];
        length = new int[bufferCount];
        pointerOffsets = new int[bufferCount];
        inputAddress = new long[bufferCount];
        readBuffers(maxBytes);
    }

    private void readBuffers(long maxBytes) throws IOException {
        long from = CallLayout.BUFFERS + (long) CallLayout.BUFFER_BYTES * bufferCount;
        long total = 0;
        for (int i = 0; i < bufferCount; i++) {
            int offset = CallLayout.BUFFERS + CallLayout.BUFFER_BYTES * i;
            long firstWord = frame.payloadLong(offset);
            argumentOf[i] = (int) (firstWord & 0xffff);
            flags[i] = (int) (firstWord >>> 16 & 0xffff);
            unit[i] = (int) (firstWord >>> 32);
            long lastWord = frame.payloadLong(offset + 8);
            length[i] = (int) lastWord;
            pointerOffsets[i] = (int) (lastWord >>> 32);
            total += length[i] < 0 ? Long.MAX_VALUE >> 8 : CallLayout.padded(length[i]) + 64;
            boolean validPointer = isPointedFromBuffer(i)
                    ? isInInput(argumentOf[i], pointerOffsets[i], Long.BYTES, i)
                    : argumentOf[i] < arguments.length;
            boolean validSize = (flags[i] & CallLayout.SIZED_BY_WORD) == 0 || isInInput(0, unit[i], Integer.BYTES, i);
            if (!validPointer || !validSize) {
                throw new IOException("the host sent a call whose buffer " + i + " has an invalid pointer or size");
            }
            if (total > maxBytes) {
                throw new IOException("the host sent a call whose buffers need more than " + maxBytes + " bytes");
            }
            if (isInput(i)) {
                inputAddress[i] = frame.payloadAddress() + from;
                from += CallLayout.padded(length[i]);
            }
        }
        if (from > frame.length()) {
            throw new EOFException("the host sent a call whose buffers are longer than its frame");
        }
    }

    /**
     * Returns whether a range of bytes is part of the input of an earlier buffer.
     *
     * @param referringBuffer index of the buffer that refers to this range
     */
    private boolean isInInput(int buffer, int offset, int bytes, int referringBuffer) {
        return buffer < referringBuffer && isInput(buffer) && offset >= 0 && offset <= length[buffer] - bytes;
    }

    /** Returns the sequence number of the call. The result has the same number. */
    long sequence() {
        return sequence;
    }

    /** Returns the tid of the calling thread. */
    int tid() {
        return tid;
    }

    /** Returns the number of the system call. */
    int nr() {
        return nr;
    }

    /** Returns one of the arguments 0 to 5. An argument that points to a buffer is an address in the body. */
    long argument(int index) {
        return arguments[index];
    }

    /** Returns all six arguments. */
    long[] arguments() {
        return arguments;
    }

    /** Returns the number of buffers. */
    int bufferCount() {
        return bufferCount;
    }

    /** Returns whether an earlier buffer points to this buffer, instead of an argument. */
    boolean isPointedFromBuffer(int buffer) {
        return (flags[buffer] & CallLayout.POINTED) != 0;
    }

    /** Returns the offset of the pointer to a buffer, within the earlier buffer that contains the pointer. */
    int pointerOffset(int buffer) {
        return pointerOffsets[buffer];
    }

    /** Returns the index of the argument or earlier buffer that points to a buffer. */
    int argumentOf(int buffer) {
        return argumentOf[buffer];
    }

    /** Returns whether a buffer is input, so that the request contains its bytes. */
    boolean isInput(int buffer) {
        return (flags[buffer] & CallLayout.IN) != 0;
    }

    /** Returns whether a buffer is output, so that the result contains its bytes. */
    boolean isOutput(int buffer) {
        return (flags[buffer] & CallLayout.OUT) != 0;
    }

    /** Returns whether any buffer has a buffer flag of {@link CallLayout}. */
    boolean hasBufferWith(int flag) {
        for (int bufferFlags : flags) {
            if ((bufferFlags & flag) != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns where a buffer must begin within a page, or -1 if any position will do. Files with O_DIRECT check the
     * alignment of the bytes that they transfer, so these bytes get the same position as in the program.
     */
    int offsetInPage(int buffer) {
        return switch (nr) {
            case Nr.READ,
                    Nr.PREAD64,
                    Nr.WRITE,
                    Nr.PWRITE64,
                    Nr.READV,
                    Nr.WRITEV,
                    Nr.PREADV,
                    Nr.PWRITEV,
                    Nr.PREADV2,
                    Nr.PWRITEV2 -> buffer == bufferCount - 1 ? (int) (arguments[1] & PAGE_BYTES - 1) : -1;
            default -> -1;
        };
    }

    /** Returns the size of a buffer in bytes. */
    int length(int buffer) {
        return length[buffer];
    }

    /** Returns the address of an input buffer's bytes. */
    long inputAddress(int buffer) {
        return inputAddress[buffer];
    }

    /**
     * Returns where to find the number of valid bytes of a buffer. The first buffer of the call contains this 32-bit
     * number at the returned offset. Returns -1 if there is no such number.
     */
    int sizeOffset(int buffer) {
        return (flags[buffer] & CallLayout.SIZED_BY_WORD) != 0 ? unit[buffer] : -1;
    }

    /** Returns the number of valid bytes of an output buffer after the call. */
    int validBytes(int buffer, long result) {
        if ((flags[buffer] & CallLayout.SIZED_BY_RESULT) == 0) {
            return length[buffer];
        }
        return result <= 0 ? 0 : Math.clamp(result * unit[buffer], 0, length[buffer]);
    }
}
