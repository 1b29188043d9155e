package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.MapFlags.MADV_HUGEPAGE;
import static org.fulcrum.runtime.abi.MapFlags.MADV_NOHUGEPAGE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;
import static org.fulcrum.runtime.abi.Page.HUGE_PAGE_BYTES;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;

/**
 * The kernel's small and huge page of zeros. A process maps them wherever it has read memory that it never wrote. On
 * the target of a move, each such page would become a page of its own.
 *
 * <p>This class finds their frame numbers by reading new memory itself. The kernel frees an unused huge page of zeros,
 * so the numbers are valid only until {@link #close}. Without CAP_SYS_ADMIN the kernel hides all frame numbers.
 */
final class ZeroPages implements AutoCloseable {

    private static final long REGION_BYTES = 3 * HUGE_PAGE_BYTES;

    private final long region;
    private final long smallFrame;
    private final long firstHugeFrame;
    private final long hugeFrames;

    ZeroPages() {
        int pagemap = PageScan.open((int) ProcessHandle.current().pid());
        try {
            region = Kernel.check(
                    Kernel.call(Nr.MMAP, 0, REGION_BYTES, Vma.READ, MAP_PRIVATE_ANONYMOUS, -1, 0), "mapping zeros");
            long huge = region + HUGE_PAGE_BYTES - 1 & -HUGE_PAGE_BYTES;
            long small = huge + HUGE_PAGE_BYTES;
            Kernel.call(Nr.MADVISE, huge, HUGE_PAGE_BYTES, MADV_HUGEPAGE);
            Kernel.call(Nr.MADVISE, small, PAGE_BYTES, MADV_NOHUGEPAGE);
            smallFrame = frameAt(pagemap, small);
            firstHugeFrame = frameAt(pagemap, huge);
            boolean isHuge = frameAt(pagemap, huge + PAGE_BYTES) == firstHugeFrame + 1 && isZeroPage(pagemap, huge);
            hugeFrames = isHuge ? HUGE_PAGE_BYTES / PAGE_BYTES : 0;
        } finally {
            Descriptors.close(pagemap);
        }
    }

    /** Returns the frame number of a page of this process; 0 if the kernel hides the number. */
    private static long frameAt(int pagemap, long address) {
        return wordAt(pagemap, address) & PagemapFile.FRAME_MASK;
    }

    /** If the huge page of zeros is switched off, the kernel gives this process a huge page of its own. */
    private static boolean isZeroPage(int pagemap, long address) {
        return (wordAt(pagemap, address) & PagemapFile.EXCLUSIVE) == 0;
    }

    /** Reads a page of this process, and returns its word in the pagemap file. */
    private static long wordAt(int pagemap, long address) {
        NativeMemory word = new NativeMemory(Long.BYTES);
        word.copyFrom(0, address, Long.BYTES);
        long offset = address / PAGE_BYTES * Long.BYTES;
        Kernel.check(
                Kernel.call(Nr.PREAD64, pagemap, word.address(), Long.BYTES, offset), "reading /proc/self/pagemap");
        return word.getLong(0);
    }

    /** Returns whether a word of a pagemap file describes one of these pages. */
    boolean contains(long word) {
        long frame = word & PagemapFile.FRAME_MASK;
        return (word & PagemapFile.PRESENT) != 0
                && frame != 0
                && (frame == smallFrame || frame >= firstHugeFrame && frame < firstHugeFrame + hugeFrames);
    }

    @Override
    public void close() {
        Kernel.call(Nr.MUNMAP, region, REGION_BYTES);
    }
}
