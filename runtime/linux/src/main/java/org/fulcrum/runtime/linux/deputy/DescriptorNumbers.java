package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.state.RuntimeLimits;

/** Chooses the numbers of the runtime's descriptors in a deputy. Thread-safe. */
public final class DescriptorNumbers {
    private static final int NOFILE_FALLBACK = 1024;

    /**
     * Descriptor numbers from here on stay free for direct connections between processes (postal/README.md, "The
     * express lane").
     */
    private static final int FIRST_RESERVED_DESCRIPTOR = 15_360;

    /** Descriptor numbers that stay free below the process's limit, for mirrors of threads that are created later. */
    private static final int SPARE_DESCRIPTORS = 8 + ParasiteLayout.SPARE_SLOTS;

    /** Divisor for the part of the descriptor table that stays free for threads created later: 1/8 of the table. */
    private static final int SPARE_DIVISOR = 8;

    /** Number of descriptors up to which the runtime never raises the limit of a process. */
    private static final int FEW_DESCRIPTORS = 16;

    /** Divisor for the part of the process's limit that the runtime's descriptors may take: 1/4 of the limit. */
    private static final int LIMIT_DIVISOR = 4;

    private DescriptorNumbers() {}

    /**
     * Returns the first number above the limit of a process, if the runtime's descriptors would be in the program's way
     * below the limit. A descriptor stays valid when the limit is lowered again.
     *
     * @param count number of descriptors that are needed now
     */
    static OptionalInt firstAboveLimit(int pid, int count) {
        if (count <= FEW_DESCRIPTORS) {
            return OptionalInt.empty();
        }
        long limit = ResourceLimits.soft(pid, RLIMIT_NOFILE);
        int[] open = RuntimeSockets.allDescriptors(pid);
        return limit < 0
                        || count <= limit / LIMIT_DIVISOR
                                && fitsBelow(limit, highestMinDescriptor(pid, count), open, count)
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.max(limit, Arrays.stream(open).max().orElse(0) + 1L));
    }

    private static boolean fitsBelow(long limit, int first, int[] open, int count) {
        return limit
                        - first
                        - Arrays.stream(open)
                                .filter(fd -> fd >= first && fd < limit)
                                .count()
                >= count;
    }

    /** Returns whether a process can get the descriptors that its deputy needs for this number of threads. */
    public static boolean suffice(int pid, int threads) {
        int count = threads + 1;
        OptionalInt above = firstAboveLimit(pid, count);
        List<Long> limits = above.isEmpty() ? List.of() : ResourceLimits.all(pid);
        return limits.isEmpty()
                || limits.get(2 * RLIMIT_NOFILE + 1) >= (long) above.getAsInt() + count
                || RuntimeLimits.mayRaiseHardLimits()
                || fitsBelow(
                        limits.get(2 * RLIMIT_NOFILE),
                        highestMinDescriptor(pid, count),
                        RuntimeSockets.allDescriptors(pid),
                        count);
    }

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
        for (; size > 0 && size < highest; size *= 2) { // an ended process has the size 0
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
    static int highestMinDescriptor(int pid, int count) {
        long soft = ResourceLimits.soft(pid, RLIMIT_NOFILE);
        int limit = soft < 0 ? NOFILE_FALLBACK : (int) Math.min(soft, FIRST_RESERVED_DESCRIPTOR);
        return Math.max(3, limit - count - SPARE_DESCRIPTORS);
    }
}
