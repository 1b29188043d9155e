package org.fulcrum.runtime.linux.pages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.MappingLines;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;

/** Tests single words of a pagemap file, and finds real pages of this process. */
class PagemapFileTest {
    private static final long PAGE = 4096;
    private static final int PAGES = 200_000; // more than PagemapFile reads in one step
    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_PRIVATE_ANONYMOUS_NORESERVE = 0x4022;

    @Test
    void changedPagesArePresentOrSwappedAndNotFromFile() {
        assertTrue(PagemapFile.changed(1L << 63, false));
        assertTrue(PagemapFile.changed(1L << 62, false));
        assertFalse(PagemapFile.changed(1L << 63 | 1L << 61, false));
        assertTrue(PagemapFile.changed(1L << 63 | 1L << 61, true), "the kernel marks shared memory as a file, too");
        assertFalse(PagemapFile.changed(1L << 55 | 1L << 61, true), "neither present nor swapped");
    }

    @Test
    void onlyWrittenPagesAreFound() throws IOException {
        // An inaccessible page on each side keeps the memory a separate mapping.
        long guarded = Kernel.check(
                Kernel.call(Nr.MMAP, 0, (PAGES + 2) * PAGE, 0, MAP_PRIVATE_ANONYMOUS_NORESERVE, -1, 0), "mmap");
        long start = guarded + PAGE;
        Kernel.check(Kernel.call(Nr.MPROTECT, start, PAGES * PAGE, PROT_READ_WRITE), "mprotect");
        try (OwnPages self = new OwnPages()) {
            int pid = (int) ProcessHandle.current().pid();
            assertTrue(PagemapFile.emptyMappings(pid).contains(start));
            List<PageRun> written = List.of(
                    new PageRun(start, start + PAGE),
                    new PageRun(start + 65_535 * PAGE, start + 65_537 * PAGE),
                    new PageRun(start + (PAGES - 1) * PAGE, start + PAGES * PAGE));
            written.forEach(run -> self.writeToPages(run.start(), run.end()));
            assertFalse(PagemapFile.emptyMappings(pid).contains(start));
            NativeMemory zeros = new NativeMemory(Long.BYTES);
            zeros.copyFrom(0, start + 2 * PAGE, Long.BYTES);
            zeros.copyFrom(0, start + 100_000 * PAGE, Long.BYTES);
            PageRuns.Builder found = new PageRuns.Builder();
            try (PagemapFile pagemap = new PagemapFile(self.pagemap())) {
                pagemap.scan(vma(start, start + PAGES * PAGE), found);
            }
            List<PageRun> runs = found.build().stream().toList();
            // Only root can recognize the pages that were only read.
            assertTrue(runs.containsAll(written), runs::toString);
            assertEquals(written.size() + (DefaultPaths.uid() == 0 ? 0 : 2), runs.size(), runs::toString);
        } finally {
            Kernel.call(Nr.MUNMAP, guarded, (PAGES + 2) * PAGE);
        }
    }

    private static Vma vma(long start, long end) {
        return MappingLines.parse(Long.toHexString(start) + "-" + Long.toHexString(end) + " rw-p 00000000 00:00 0 ");
    }

    /** Reads the pagemap of this process, and writes to its pages by address with process_vm_writev(2). */
    private static final class OwnPages implements AutoCloseable {
        private final int fd;

        OwnPages() {
            NativeMemory path = NativeMemory.ofString("/proc/self/pagemap");
            fd = (int) Kernel.check(Kernel.call(Nr.OPENAT, -100, path.address(), 0x80000), "pagemap");
        }

        int pagemap() {
            return fd;
        }

        void writeToPages(long from, long to) {
            NativeMemory value = new NativeMemory(8);
            value.putLong(0, 1);
            NativeMemory vectors = new NativeMemory(32);
            for (long page = from; page < to; page += PAGE) {
                vectors.putLong(0, value.address());
                vectors.putLong(8, 8);
                vectors.putLong(16, page);
                vectors.putLong(24, 8);
                long pid = ProcessHandle.current().pid();
                Kernel.check(
                        Kernel.call(Nr.PROCESS_VM_WRITEV, pid, vectors.address(), 1, vectors.address() + 16, 1, 0),
                        "writing to a page");
            }
        }

        @Override
        public void close() {
            Descriptors.close(fd);
        }
    }
}
