package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Shows which pages a stopped process has in common with others (Documentation/admin-guide/mm/pagemap.rst). */
public final class PageFrames implements AutoCloseable {
    private final int fd;
    private final NativeMemory words;

    /** Prepares to read at most {@code maxPages} pages at a time. */
    public PageFrames(int pid, int maxPages) {
        words = new NativeMemory((long) maxPages * Long.BYTES);
        fd = PageScan.open(pid);
    }

    /**
     * Fills an array with the frame numbers of the pages from an address on. A page gets 0 if it is not in memory,
     * belongs to a file or to only this process, or if the kernel hides the numbers.
     */
    public void read(long address, long[] frames) {
        long bytes = Kernel.call(
                Nr.PREAD64, fd, words.address(), (long) frames.length * Long.BYTES, address / PAGE_BYTES * Long.BYTES);
        int count = (int) (Kernel.check(bytes, "reading /proc/PID/pagemap") / Long.BYTES);
        words.buffer().asLongBuffer().get(frames, 0, count);
        for (int i = 0; i < frames.length; i++) {
            long kind = frames[i] & (PagemapFile.PRESENT | PagemapFile.EXCLUSIVE | PagemapFile.FILE_OR_SHARED);
            frames[i] = i < count && kind == PagemapFile.PRESENT ? frames[i] & PagemapFile.FRAME_MASK : 0;
        }
    }

    @Override
    public void close() {
        Descriptors.close(fd);
    }
}
