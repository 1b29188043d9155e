package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.util.function.LongPredicate;

/**
 * Counts how many bytes of a buffer a program can use before it reaches an unmapped or protected page. The kernel
 * transfers such a buffer only in part, or not at all.
 */
final class BufferReach {

    private BufferReach() {}

    /** A quick test of a part of a buffer. */
    interface PartTest {
        /** Returns true only if all bytes of the part can be used. */
        boolean test(long address, long length);
    }

    /**
     * Counts the usable bytes.
     *
     * @param pieces addresses and lengths of the parts of the buffer, alternating
     * @param length number of bytes to check, at most the total length of the parts
     * @param usablePart tests a whole part; if it returns false, one byte in each page of the part is tested
     * @param usable tests whether the byte at an address can be used
     */
    static int count(long[] pieces, int length, PartTest usablePart, LongPredicate usable) {
        int done = 0;
        for (int i = 0; i + 1 < pieces.length && done < length; i += 2) {
            int wanted = (int) Math.min(pieces[i + 1], length - done);
            int got =
                    wanted == 0 || usablePart.test(pieces[i], wanted) ? wanted : countInPart(pieces[i], wanted, usable);
            done += got;
            if (got < wanted) {
                break;
            }
        }
        return done;
    }

    private static int countInPart(long address, int length, LongPredicate usable) {
        long at = address;
        long end = address + length;
        while (at < end && usable.test(at)) {
            at = (at / PAGE_BYTES + 1) * PAGE_BYTES;
        }
        return (int) (Math.min(at, end) - address);
    }
}
