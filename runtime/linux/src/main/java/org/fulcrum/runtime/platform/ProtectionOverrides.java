package org.fulcrum.runtime.platform;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds memory whose protection must be changed while pages are sent or received. For example, the process has no
 * permission to read a guard page, or to change code that it has generated.
 *
 * <p>A mapping is changed as a whole. The kernel does not always merge the pieces of a mapping again, and mremap(2)
 * fails for a range with several mappings. In a {@link Vma#isReservation reservation}, only the parts around the pages
 * are changed. Otherwise, its full size would count as memory that the kernel has promised (mmap(2), overcommit).
 */
public final class ProtectionOverrides {
    /** Max distance between pages whose protection is changed together, in bytes. This reduces the number of calls. */
    private static final long MAX_GAP_BYTES = 1 << 20;

    private ProtectionOverrides() {}

    /**
     * A part of memory whose protection must be changed.
     *
     * @param start first address
     * @param end first address after the part
     * @param protection its normal protection
     */
    public record ProtectedRange(long start, long end, int protection) {
        /** Returns the size in bytes. */
        public long length() {
            return end - start;
        }
    }

    /**
     * Returns the parts of mappings that contain pages to transfer and do not allow the necessary access.
     *
     * @param access necessary access: {@link Vma#READ} to send, and also {@link Vma#WRITE} to receive
     * @param runs the pages, sorted by address
     * @param mappings all mappings, sorted by address
     */
    public static List<ProtectedRange> of(int access, Iterable<PageRun> runs, List<Vma> mappings) {
        List<ProtectedRange> ranges = new ArrayList<>();
        int at = 0;
        for (PageRun run : runs) {
            while (at < mappings.size() && mappings.get(at).end() <= run.start()) {
                at++;
            }
            for (int i = at; i < mappings.size() && mappings.get(i).start() < run.end(); i++) {
                Vma v = mappings.get(i);
                if ((v.protection() & access) != access) {
                    addRange(ranges, v, Math.max(v.start(), run.start()), Math.min(v.end(), run.end()));
                }
            }
        }
        return ranges;
    }

    private static void addRange(List<ProtectedRange> ranges, Vma v, long start, long end) {
        ProtectedRange last = ranges.isEmpty() ? null : ranges.getLast();
        if (!v.isReservation()) {
            if (last == null || last.start() != v.start()) {
                ranges.add(new ProtectedRange(v.start(), v.end(), v.protection()));
            }
        } else if (last != null && last.start() >= v.start() && start - last.end() <= MAX_GAP_BYTES) {
            ranges.set(ranges.size() - 1, new ProtectedRange(last.start(), end, last.protection()));
        } else {
            ranges.add(new ProtectedRange(start, end, v.protection()));
        }
    }
}
