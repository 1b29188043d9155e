package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.HashSet;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/**
 * Finds changed pages on kernels without PAGEMAP_SCAN. Reads the 64-bit word of each page from /proc/PID/pagemap
 * (Documentation/admin-guide/mm/pagemap.rst). A runtime without root cannot identify the {@link ZeroPages} in these
 * words, and sends them too.
 */
final class PagemapFile implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 19;
    static final long PRESENT = 1L << 63;
    static final long SWAPPED = 1L << 62;
    static final long FILE_OR_SHARED = 1L << 61;
    private static final long GUARD = 1L << 58;
    static final long EXCLUSIVE = 1L << 56;
    static final long SOFT_DIRTY = 1L << 55;
    static final long FRAME_MASK = SOFT_DIRTY - 1;

    private final int fd;
    private final NativeMemory chunk = new NativeMemory(CHUNK_BYTES);
    private final ZeroPages zeroPages = new ZeroPages();

    /** Reads the pagemap file with this descriptor. The caller closes the descriptor. */
    PagemapFile(int fd) {
        this.fd = fd;
    }

    /**
     * Returns the start addresses of mappings without any page, neither in memory nor swapped out (smaps, proc(5)).
     * Language runtimes reserve hundreds of GiB of addresses in this way. Reading the pagemap words of so many pages
     * would take about 1 s.
     */
    static Set<Long> emptyMappings(int pid) {
        Set<Long> empty = new HashSet<>();
        long start = 0;
        for (String line : ProcFs.text(pid, "smaps").orElse("").split("\n", -1)) {
            int dash = line.indexOf('-');
            if (dash > 0 && dash < line.indexOf(' ')) {
                start = Long.parseUnsignedLong(line.substring(0, dash), 16);
                empty.add(start);
            } else if ((line.startsWith("Rss:") || line.startsWith("Swap:")) && !line.endsWith(" 0 kB")) {
                empty.remove(start);
            }
        }
        return empty;
    }

    /**
     * Adds the pages of a mapping that the process has changed. A new mapping of the same memory or file would lack
     * them.
     */
    void scan(Vma v, PageRuns.Builder runs) {
        scan(v, runs, new PageRuns.Builder());
    }

    /**
     * Also adds those of the pages to {@code unwritten} that were not written since the soft-dirty bits were cleared.
     */
    void scan(Vma v, PageRuns.Builder runs, PageRuns.Builder unwritten) {
        long position = v.start();
        while (position < v.end()) {
            long wanted = Math.min(CHUNK_BYTES, (v.end() - position) / PAGE_BYTES * Long.BYTES);
            long got = Kernel.check(
                    Kernel.call(Nr.PREAD64, fd, chunk.address(), wanted, position / PAGE_BYTES * Long.BYTES),
                    "reading /proc/PID/pagemap");
            if (got == 0) {
                return; // the process has ended; its tracer will notice
            }
            ByteBuffer words = ByteBuffer.wrap(chunk.get(0, (int) got)).order(ByteOrder.LITTLE_ENDIAN);
            for (long at = position; words.hasRemaining(); at += PAGE_BYTES) {
                long word = words.getLong();
                if (changed(word, v.shared()) && !zeroPages.contains(word)) {
                    runs.add(at, at + PAGE_BYTES);
                    if ((word & SOFT_DIRTY) == 0 && !mayBeZeroPage(word)) {
                        unwritten.add(at, at + PAGE_BYTES);
                    }
                }
            }
            position += got / Long.BYTES * PAGE_BYTES;
        }
    }

    /**
     * Returns whether a page must be sent. In shared memory the kernel marks every page as a file page, so that mark is
     * ignored there.
     */
    static boolean changed(long word, boolean shared) {
        return (word & (PRESENT | SWAPPED)) != 0 && (word & GUARD) == 0 && (shared || (word & FILE_OR_SHARED) == 0);
    }

    /** Returns the words of a few pages; zeros if the process has ended. */
    static LongBuffer wordsOf(int pid, long address, int pages) {
        NativeMemory words = new NativeMemory((long) pages * Long.BYTES);
        int file = Descriptors.open("/proc/" + pid + "/pagemap", O_RDONLY, 0);
        if (file >= 0) {
            Kernel.call(Nr.PREAD64, file, words.address(), words.size(), address / PAGE_BYTES * Long.BYTES);
            Descriptors.close(file);
        }
        return ByteBuffer.wrap(words.get(0, pages * Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer();
    }

    /** A page that is freed and then read becomes the page of zeros, without a soft-dirty bit. */
    private static boolean mayBeZeroPage(long word) {
        return (word & (PRESENT | EXCLUSIVE | FRAME_MASK)) == PRESENT;
    }

    @Override
    public void close() {
        zeroPages.close();
    }
}
