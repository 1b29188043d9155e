package org.fulcrum.runtime.linux;

import java.util.Arrays;
import org.fulcrum.runtime.abi.ParasiteLayout;

/** Chooses the numbers of the runtime's descriptors in a deputy. Thread-safe. */
final class DescriptorNumbers {
    private static final int NOFILE_FALLBACK = 1024;

    /**
     * Descriptor numbers from here on stay free for direct connections between processes (docs/messages.md, "The
     * express lane").
     */
    private static final int FIRST_RESERVED_DESCRIPTOR = 15_360;

    /** Descriptor numbers that stay free below the process's limit, for mirrors of threads that are created later. */
    private static final int SPARE_DESCRIPTORS = 8 + ParasiteLayout.SPARE_SLOTS;

    /** Divisor for the part of the descriptor table that stays free for threads created later: 1/8 of the table. */
    private static final int SPARE_DIVISOR = 8;

    private DescriptorNumbers() {}

    /**
     * Returns the lowest number for the runtime's descriptors in a process. The number is chosen so that the process's
     * descriptor table grows as little as possible. The kernel never shrinks this table, and select(2) ignores
     * descriptors beyond its end. The program could therefore notice a larger table even after its return.
     *
     * @param count number of descriptors that are needed now
     */
    static int minDescriptor(int pid, int count) {
        int highest = highestMinDescriptor(pid, count);
        int size = ProcFs.status(pid, "FDSize").map(Integer::parseInt).orElse(highest);
        if (size >= highest + count) {
            return highest;
        }
        int[] open = RuntimeSockets.allDescriptors(pid);
        for (; size < highest; size *= 2) {
            int candidate = size - count - size / SPARE_DIVISOR;
            int from = candidate;
            int to = size;
            long used = Arrays.stream(open).filter(fd -> fd >= from && fd < to).count();
            if (candidate >= Math.max(3, 2 * open.length) && to - from - used >= count) {
                return candidate;
            }
        }
        return highest;
    }

    /** Returns the highest possible number that leaves room for the mirrors of threads created later. */
    private static int highestMinDescriptor(int pid, int count) {
        long soft = ResourceLimits.soft(pid, ResourceLimits.RLIMIT_NOFILE);
        int limit = soft < 0 ? NOFILE_FALLBACK : (int) Math.min(soft, FIRST_RESERVED_DESCRIPTOR);
        return Math.max(3, limit - count - SPARE_DESCRIPTORS);
    }
}
