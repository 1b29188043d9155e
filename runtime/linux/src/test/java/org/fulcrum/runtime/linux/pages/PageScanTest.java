package org.fulcrum.runtime.linux.pages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;

/** Finds the used pages in mappings of this process. */
class PageScanTest {
    private static final int PAGE_BYTES = 4096;
    private static final int USED_PAGES = 2_000;
    private static final long BYTES = 2L * USED_PAGES * PAGE_BYTES;
    private static final int PRIVATE_ANONYMOUS = 0x22;
    private static final int SHARED = 1;
    private static final int MADV_NOHUGEPAGE = 15;

    /** Every second page is used, as in a heap after many frees. The kernel needs several scans to report them. */
    @Test
    void scatteredPagesAreFoundOnceAndInOrder() {
        int pid = Math.toIntExact(ProcessHandle.current().pid());
        long start = Kernel.check(
                Kernel.call(Nr.MMAP, 0, BYTES, Vma.READ | Vma.WRITE, PRIVATE_ANONYMOUS, -1, 0), "mapping memory");
        try {
            Kernel.call(Nr.MADVISE, start, BYTES, MADV_NOHUGEPAGE);
            RemoteMemory memory = new RemoteMemory();
            List<PageRun> used = new ArrayList<>();
            for (int i = 0; i < USED_PAGES; i++) {
                long page = start + 2L * i * PAGE_BYTES;
                memory.write(pid, page, new byte[] {1});
                used.add(new PageRun(page, page + PAGE_BYTES));
            }
            Vma v = new Vma(start, start + BYTES, Vma.READ | Vma.WRITE, false, 0, "00:00", 0, "");
            assertEquals(
                    used,
                    PageScan.changedPages(pid, List.of(v), Map.of()).stream().toList());
        } finally {
            Kernel.call(Nr.MUNMAP, start, BYTES);
        }
    }

    /** For example, generated code is written at one address and executed at another. */
    @Test
    void sharedPageWithTwoMappingsIsFoundOnce() throws IOException {
        int pid = Math.toIntExact(ProcessHandle.current().pid());
        NativeMemory name = NativeMemory.ofString("page-scan-test");
        int fd = (int) Kernel.check(Kernel.call(Nr.MEMFD_CREATE, name.address(), 0), "making shared memory");
        Kernel.check(Kernel.call(Nr.FTRUNCATE, fd, 4 * PAGE_BYTES), "resizing shared memory");
        long first = map(fd, 3, PAGE_BYTES);
        long second = map(fd, 4, 0);
        try {
            RemoteMemory memory = new RemoteMemory();
            memory.write(pid, second, new byte[] {1});
            memory.write(pid, second + 2 * PAGE_BYTES, new byte[] {1});
            List<Vma> mappings = ProcFs.mappings(pid).stream()
                    .filter(v -> v.path().contains("page-scan-test"))
                    .toList();
            assertEquals(2, mappings.size());
            assertEquals(
                    2 * PAGE_BYTES,
                    PageScan.changedPages(pid, mappings, Map.of()).bytes());
        } finally {
            Kernel.call(Nr.MUNMAP, first, 3 * PAGE_BYTES);
            Kernel.call(Nr.MUNMAP, second, 4 * PAGE_BYTES);
            Descriptors.close(fd);
        }
    }

    private static long map(int fd, int pages, long offset) {
        return Kernel.check(
                Kernel.call(Nr.MMAP, 0, (long) pages * PAGE_BYTES, Vma.READ | Vma.WRITE, SHARED, fd, offset),
                "mapping shared memory");
    }
}
