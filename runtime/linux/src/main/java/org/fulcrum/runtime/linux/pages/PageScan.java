package org.fulcrum.runtime.linux.pages;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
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
    /** Min size of a mapping for which it pays to ask whether the mapping is empty. */
    private static final long LARGE_BYTES = 256L << 20;

    private PageScan() {}

    /**
     * Returns the pages that must be transferred.
     *
     * @param missingFiles mappings of files that the target node does not have, with the number of bytes to transfer of
     *     each
     */
    public static PageRuns changedPages(int pid, List<Vma> mappings, Map<Vma, Long> missingFiles) {
        int fd = open(pid);
        ScanRequest request = new ScanRequest(fd);
        boolean scans = KernelFeatures.has(KernelFeature.PAGEMAP_SCAN);
        Set<Long> empty = scans ? Set.of() : largeEmptyMappings(pid, mappings);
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
                            request.scan(
                                    piece.start(),
                                    piece.end(),
                                    changedSearch(piece),
                                    (from, to, _) -> runs.add(from, to));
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
        return ScanRequest.supports(0);
    }

    /** Returns whether PAGEMAP_SCAN of this kernel reports guard pages. */
    static boolean reportsGuards() {
        return ScanRequest.supports(ScanRequest.IS_GUARD);
    }

    /** Returns the guard pages of a process between two addresses. */
    static List<PageRun> guards(int pid, long from, long to) {
        int fd = open(pid);
        PageRuns.Builder runs = new PageRuns.Builder();
        try {
            new ScanRequest(fd)
                    .scan(
                            from,
                            to,
                            new ScanRequest.Search(0, ScanRequest.IS_GUARD, 0, false),
                            (start, end, _) -> runs.add(start, end));
        } finally {
            Descriptors.close(fd);
        }
        return runs.build().stream().toList();
    }

    /** Opens the pagemap file of a process. */
    static int open(int pid) {
        String file = "/proc/" + pid + "/pagemap";
        return (int) Kernel.check(Descriptors.openForReading(file), "opening " + file);
    }

    /** Returns the first addresses of empty mappings, if a mapping is so large that reading its words would be slow. */
    static Set<Long> largeEmptyMappings(int pid, List<Vma> mappings) {
        return mappings.stream().anyMatch(v -> v.length() >= LARGE_BYTES) ? PagemapFile.emptyMappings(pid) : Set.of();
    }

    /** Returns whether a mapping can have pages that must be transferred. */
    private static boolean canHaveChangedPages(Vma v) {
        return !v.kernelOwned() && !v.has(VmaFlag.GUARD) && (!v.shared() || v.sharedMemory() || v.mailbox());
    }

    private static ScanRequest.Search changedSearch(Vma v) {
        // The kernel reports shared memory as file pages.
        long absent = v.shared() ? 0 : ScanRequest.IS_ZERO | ScanRequest.IS_FILE;
        return new ScanRequest.Search(absent, ScanRequest.IS_PRESENT | ScanRequest.IS_SWAPPED, 0, false);
    }
}
