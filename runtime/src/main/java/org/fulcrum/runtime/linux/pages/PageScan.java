package org.fulcrum.runtime.linux.pages;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Finds the pages of a process whose contents differ from those of a new mapping. These pages are in memory or swapped
 * out, and are neither unchanged pages of a file nor the zero page. Uses PAGEMAP_SCAN if the kernel has it (kernel 6.7,
 * Documentation/admin-guide/mm/pagemap.rst), else {@link PagemapFile}. A page of shared memory that is mapped several
 * times is found only once.
 */
public final class PageScan {
    private static final long PAGEMAP_SCAN = 0xC060_6610L;
    private static final int ARGUMENT_BYTES = 96;
    private static final int REGION_BYTES = 24;
    private static final int MAX_REGIONS = 4096;
    private static final long IS_FILE = 1 << 2;
    private static final long IS_PRESENT = 1 << 3;
    private static final long IS_SWAPPED = 1 << 4;
    private static final long IS_ZERO = 1 << 5;
    private static final long IS_GUARD = 1 << 8;

    private PageScan() {}

    /**
     * Returns the pages that must be transferred.
     *
     * @param missingFiles mappings of files that the target node does not have, with the number of bytes to transfer of
     *     each
     */
    public static PageRuns changedPages(int pid, List<Vma> mappings, Map<Vma, Long> missingFiles) {
        NativeMemory argument = new NativeMemory(ARGUMENT_BYTES);
        NativeMemory regions = new NativeMemory((long) REGION_BYTES * MAX_REGIONS);
        int fd = open(pid);
        boolean scans = KernelFeatures.has(KernelFeature.PAGEMAP_SCAN);
        Set<Long> empty = scans ? Set.of() : PagemapFile.emptyMappings(pid);
        PageRuns.Builder runs = new PageRuns.Builder();
        SharedObject.SeenParts seen = new SharedObject.SeenParts();
        try (PagemapFile pagemap = scans ? null : new PagemapFile(fd)) {
            for (Vma v : mappings) {
                Long bytes = missingFiles.get(v);
                if (bytes != null) {
                    runs.add(v.start(), v.start() + bytes);
                } else if (canHaveChangedPages(v)) {
                    for (Vma piece : v.sharedMemory() ? seen.add(v) : List.of(v)) {
                        if (v.shared() && SharedPages.addExisting(pid, v, piece, runs)) {
                            continue;
                        }
                        if (pagemap == null) {
                            scan(fd, changedSearch(piece), argument, regions, runs);
                        } else if (!empty.contains(v.start())) {
                            pagemap.scan(piece, runs);
                        }
                    }
                }
            }
        } finally {
            Descriptors.close(fd);
        }
        return runs.build();
    }

    /** Returns whether this kernel has PAGEMAP_SCAN. */
    public static boolean isSupported() {
        return supports(0);
    }

    /** Returns whether PAGEMAP_SCAN of this kernel reports guard pages. */
    static boolean reportsGuards() {
        return supports(IS_GUARD);
    }

    /** Returns the guard pages of a process between two addresses. */
    static List<PageRun> guards(int pid, long from, long to) {
        NativeMemory argument = new NativeMemory(ARGUMENT_BYTES);
        NativeMemory regions = new NativeMemory((long) REGION_BYTES * MAX_REGIONS);
        int fd = open(pid);
        PageRuns.Builder runs = new PageRuns.Builder();
        try {
            scan(fd, new Search(from, to, 0, IS_GUARD, 0), argument, regions, runs);
        } finally {
            Descriptors.close(fd);
        }
        return runs.build().stream().toList();
    }

    /** Opens the pagemap file of a process. */
    static int open(int pid) {
        String file = "/proc/" + pid + "/pagemap";
        NativeMemory path = NativeMemory.ofString(file);
        return (int) Kernel.check(Kernel.call(Nr.OPENAT, -100, path.address(), 0x80000), "opening " + file);
    }

    /** Returns whether this kernel has PAGEMAP_SCAN and knows a page category. The test scans an empty range. */
    private static boolean supports(long category) {
        NativeMemory argument = new NativeMemory(ARGUMENT_BYTES);
        argument.putLong(0, ARGUMENT_BYTES);
        argument.putLong(72, category);
        NativeMemory path = NativeMemory.ofString("/proc/self/pagemap");
        int fd = (int) Kernel.call(Nr.OPENAT, -100, path.address(), 0x80000);
        if (Kernel.failed(fd)) {
            return false;
        }
        boolean supported = !Kernel.failed(Kernel.call(Nr.IOCTL, fd, PAGEMAP_SCAN, argument.address()));
        Descriptors.close(fd);
        return supported;
    }

    /** Returns whether a mapping can have pages that must be transferred. */
    private static boolean canHaveChangedPages(Vma v) {
        return !v.kernelOwned() && !v.has(VmaFlag.GUARD) && (!v.shared() || v.sharedMemory() || v.mailbox());
    }

    /**
     * An address range, and the categories of the pages to find in it.
     *
     * @param absent categories to which a page must not belong
     * @param present categories to which a page must belong
     * @param any categories of which a page must belong to at least one; 0 for no such condition
     */
    private record Search(long start, long end, long absent, long present, long any) {}

    private static Search changedSearch(Vma v) {
        long absent = v.shared() ? 0 : IS_FILE | IS_ZERO; // the kernel reports shared memory as file pages
        return new Search(v.start(), v.end(), absent, 0, IS_PRESENT | IS_SWAPPED);
    }

    private static void scan(int fd, Search s, NativeMemory argument, NativeMemory regions, PageRuns.Builder runs) {
        long position = s.start();
        while (position < s.end()) {
            argument.clear(0, ARGUMENT_BYTES);
            argument.putLong(0, ARGUMENT_BYTES);
            argument.putLong(16, position);
            argument.putLong(24, s.end());
            argument.putLong(40, regions.address());
            argument.putLong(48, MAX_REGIONS);
            argument.putLong(64, s.absent());
            argument.putLong(72, s.absent() | s.present());
            argument.putLong(80, s.any());
            argument.putLong(88, IS_PRESENT);
            long found = Kernel.check(Kernel.call(Nr.IOCTL, fd, PAGEMAP_SCAN, argument.address()), "PAGEMAP_SCAN");
            long lastEnd = 0;
            for (int i = 0; i < found; i++) {
                long at = (long) REGION_BYTES * i;
                lastEnd = regions.getLong(at + 8);
                runs.add(regions.getLong(at), lastEnd);
            }
            // With more than 512 regions, the kernel may report that the scan ended at the 512th, although it also
            // returns the regions after it.
            long scannedEnd = Math.max(lastEnd, argument.getLong(32));
            position = scannedEnd > position ? scannedEnd : s.end();
        }
    }
}
