package org.fulcrum.runtime.guest.marshal;

import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Reads arrays of struct iovec (readv(2)) from a body's memory. */
final class Vectors {
    private static final int MAX_VECTORS = 1024;
    private static final int VECTOR_BYTES = 16;

    private final RequestFrame frame;
    private NativeMemory raw = new NativeMemory(16L * VECTOR_BYTES);
    private long[] pieces = {};

    Vectors(RequestFrame frame) {
        this.frame = frame;
    }

    /**
     * Reads an array. Returns the total number of bytes that the array describes. For an invalid array, returns
     * {@link CallMarshal#NEEDS_HOME}: the result depends on the call, the file and the version of the kernel.
     */
    long read(long address, long count) {
        if (count < 0 || count > MAX_VECTORS) {
            return CallMarshal.NEEDS_HOME;
        }
        if (raw.size() < count * VECTOR_BYTES) {
            raw = new NativeMemory((long) MAX_VECTORS * VECTOR_BYTES);
        }
        long failed = frame.peek(address, raw, count * VECTOR_BYTES);
        if (failed < 0) {
            return failed;
        }
        pieces = new long[2 * (int) count];
        long total = 0;
        for (int i = 0; i < pieces.length; i++) {
            pieces[i] = raw.getLong(8L * i);
            if ((i & 1) == 1) {
                total += pieces[i];
                if (pieces[i] < 0 || total < 0) {
                    return CallMarshal.NEEDS_HOME;
                }
                boolean beyondEnd = pieces[i - 1] < 0 || pieces[i] > CountedBuffers.USER_SPACE_END - pieces[i - 1];
                if (beyondEnd && pieces[i] > 0) {
                    return CallMarshal.NEEDS_HOME;
                }
            }
        }
        return total;
    }

    /** Returns whether more than one part of the array that was read last contains bytes. */
    boolean hasSeveralParts() {
        int parts = 0;
        for (int i = 1; i < pieces.length; i += 2) {
            parts += pieces[i] > 0 ? 1 : 0;
        }
        return parts > 1;
    }

    /** Returns the address of the first byte in an array: address, length, address, length, … */
    static long firstAddress(long[] pieces) {
        long[] rest = pieces.length > 0 && pieces[1] > 0 ? pieces : RequestFrame.withoutFirst(pieces, 0);
        return rest.length == 0 ? 0 : rest[0];
    }

    /** Returns the array that was read last: address, length, address, length, … */
    long[] pieces() {
        return pieces;
    }
}
