package org.fulcrum.runtime.abi;

/** Flags for mappings of memory (mmap(2), mremap(2), madvise(2), mlock(2)). */
public final class MapFlags {
    public static final int MADV_DONTNEED = 4;

    /** Frees pages of shared memory. Fails if the mapping is locked. */
    public static final int MADV_REMOVE = 9;

    public static final int MADV_HUGEPAGE = 14;
    public static final int MADV_NOHUGEPAGE = 15;
    public static final int MADV_POPULATE_WRITE = 23;
    public static final int MADV_COLLAPSE = 25;

    /** Frees pages even if they are locked. Exists since Linux 5.18. */
    public static final int MADV_DONTNEED_LOCKED = 24;

    public static final int MAP_SHARED = 1;
    public static final int MAP_PRIVATE = 2;
    public static final int MAP_TYPE = 0xf;
    public static final int MAP_FIXED = 0x10;
    public static final int MAP_ANONYMOUS = 0x20;
    public static final int MAP_PRIVATE_ANONYMOUS = 0x22;
    public static final int MAP_FIXED_ANONYMOUS = 0x2 | 0x10 | 0x20;
    public static final int MAP_32BIT = 0x40;
    public static final int MAP_GROWSDOWN = 0x100;
    public static final int MAP_NORESERVE = 0x4000;
    public static final int MAP_SHARED_FIXED_NORESERVE = 0x1 | 0x10 | 0x4000;
    public static final int MAP_PRIVATE_FIXED_NORESERVE = 0x2 | 0x10 | 0x4000;
    public static final int MAP_PRIVATE_ANONYMOUS_NORESERVE = 0x2 | 0x20 | 0x4000;
    public static final int MAP_PRIVATE_FIXED_ANONYMOUS_NORESERVE = 0x2 | 0x10 | 0x20 | 0x4000;
    public static final int MAP_FIXED_NOREPLACE = 0x10_0000;

    public static final int MCL_FUTURE = 2;
    public static final int MCL_ONFAULT = 4;

    public static final int MLOCK_ONFAULT = 1;

    public static final int MREMAP_MAYMOVE_FIXED = 1 | 2;
    public static final int MREMAP_DONTUNMAP = 4;

    private MapFlags() {}

    /** Keeps children from inheriting a mapping. */
    public static final int MADV_DONTFORK = 10;

    /** Lets children inherit a mapping. */
    public static final int MADV_DOFORK = 11;

    /** Swaps pages out. */
    public static final int MADV_PAGEOUT = 21;
}
