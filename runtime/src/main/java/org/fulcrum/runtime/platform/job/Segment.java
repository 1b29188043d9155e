package org.fulcrum.runtime.platform.job;

import org.fulcrum.runtime.abi.Page;

/**
 * A segment of System V shared memory (shmget(2)).
 *
 * @param mode permissions and flags, as in /proc/sysvipc/shm
 * @param usedBytes size of its pages in memory and in swap
 */
public record Segment(int id, int key, long size, int mode, long usedBytes) {
    private static final int SHM_DEST = 01000;

    /** Returns the length of a mapping of the whole segment. */
    public long mappedLength() {
        return Math.ceilDiv(size, Page.PAGE_BYTES) * Page.PAGE_BYTES;
    }

    /** Returns whether the kernel removes the segment after its last detachment. */
    public boolean isRemoved() {
        return (mode & SHM_DEST) != 0;
    }
}
