package org.fulcrum.runtime.linux.pages;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Makes requests of the type PAGEMAP_SCAN for one process (Documentation/admin-guide/mm/pagemap.rst). */
final class ScanRequest {
    /** Category of pages whose mapping has asynchronous write protection. */
    static final long IS_TRACKED = 1;

    /** Category of pages that are not write-protected. */
    static final long IS_WRITTEN = 1 << 1;

    static final long IS_FILE = 1 << 2;
    static final long IS_PRESENT = 1 << 3;
    static final long IS_SWAPPED = 1 << 4;
    static final long IS_ZERO = 1 << 5;
    static final long IS_GUARD = 1 << 8;

    /** Protects the pages that are found. Fails with EPERM at a mapping without asynchronous write protection. */
    private static final long PROTECT = 1 | 2;

    private static final long PAGEMAP_SCAN = 0xC060_6610L;
    private static final int ARGUMENT_BYTES = 96;
    private static final int REGION_BYTES = 24;
    private static final int MAX_REGIONS = 512;

    private final int fd;
    private final NativeMemory argument = new NativeMemory(ARGUMENT_BYTES);
    private final NativeMemory regions = new NativeMemory((long) REGION_BYTES * MAX_REGIONS);

    /**
     * The categories of the pages to find.
     *
     * @param absent categories to which a page must not belong
     * @param any categories of which a page must belong to at least one
     * @param reported categories that the receiver needs
     * @param protects whether the pages are write-protected afterwards
     */
    record Search(long absent, long any, long reported, boolean protects) {}

    /** Receives ranges of pages in the order of their addresses. */
    interface Receiver {
        void add(long start, long end, long categories);
    }

    /** Uses the pagemap file with this descriptor. The caller closes the descriptor. */
    ScanRequest(int fd) {
        this.fd = fd;
    }

    /** Returns whether this kernel has the request and knows some categories. The test scans an empty range. */
    static boolean supports(long categories) {
        int fd = Descriptors.openForReading("/proc/self/pagemap");
        boolean supported = !Kernel.failed(new ScanRequest(fd).call(0, 0, new Search(0, categories, 0, false)));
        Descriptors.close(fd);
        return supported;
    }

    /** Finds pages between two addresses. Returns false if a part of them cannot be protected. */
    boolean scan(long start, long end, Search search, Receiver receiver) {
        long position = start;
        while (position < end) {
            long found = call(position, end, search);
            if (found == -Errno.EPERM && search.protects()) {
                return false;
            }
            Kernel.check(found, "PAGEMAP_SCAN");
            long lastEnd = 0;
            for (long at = 0; at < REGION_BYTES * found; at += REGION_BYTES) {
                lastEnd = regions.getLong(at + 8);
                receiver.add(regions.getLong(at), lastEnd, regions.getLong(at + 16));
            }
            // The kernel may report an end that lies before the end of its last region.
            long scannedEnd = Math.max(lastEnd, argument.getLong(32));
            position = scannedEnd > position ? scannedEnd : end;
        }
        return true;
    }

    private long call(long start, long end, Search search) {
        argument.clear(0, ARGUMENT_BYTES);
        argument.putLong(0, ARGUMENT_BYTES);
        argument.putLong(8, search.protects() ? PROTECT : 0);
        argument.putLong(16, start);
        argument.putLong(24, end);
        argument.putLong(40, regions.address());
        argument.putLong(48, MAX_REGIONS);
        argument.putLong(64, search.absent());
        argument.putLong(72, search.absent());
        argument.putLong(80, search.any());
        argument.putLong(88, search.reported());
        return Kernel.call(Nr.IOCTL, fd, PAGEMAP_SCAN, argument.address());
    }
}
