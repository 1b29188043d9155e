package org.fulcrum.runtime.platform;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Adjacent mappings of private memory whose pages are copied while their program runs. The target keeps an area as one
 * mapping, because a program can resize only memory that is one mapping for the kernel (mremap(2)).
 *
 * @param flags bits of those {@link VmaFlag}s that the memory must have before it receives pages
 */
public record MemoryArea(
        @Numbered(1) long start,
        @Numbered(2) long end,
        @Numbered(3) int flags) {
    /** First address of the range in which a target keeps areas until the pause. Programs do not normally use it. */
    public static final long STAGING_START = 0x4000_0000_0000L;

    /** First address after this range. */
    public static final long STAGING_END = 0x5000_0000_0000L;

    /** The whole range. */
    public static final PageRun STAGING = new PageRun(STAGING_START, STAGING_END);

    /** Max number of areas of one process. */
    public static final int MAX_COUNT = 4096;

    /** Returns the size in bytes. */
    public long length() {
        return end - start;
    }

    /**
     * Returns whether a mapping can be part of an area. A sealed mapping cannot be replaced at home. If the kernel
     * merges equal pages, it forgets their soft-dirty bits.
     */
    public static boolean canContain(Vma v) {
        return !v.shared()
                && v.inode() == 0
                && !v.kernelOwned()
                && !v.has(VmaFlag.SEALED)
                && !v.has(VmaFlag.MERGEABLE)
                && !v.isReservation();
    }

    /**
     * Groups mappings into areas. An earlier area stays separate from its new neighbours below, so that it keeps its
     * pages. Returns no area if the program uses the range for staging.
     *
     * @param mappings all mappings with their flags, sorted by address
     * @param hugePages whether the process may have transparent huge pages
     */
    public static List<MemoryArea> of(List<Vma> mappings, boolean hugePages, List<MemoryArea> earlier) {
        List<MemoryArea> areas = new ArrayList<>();
        for (Vma v : mappings) {
            if (v.overlaps(STAGING_START, STAGING_END)) {
                return List.of();
            }
            if (canContain(v)) {
                MemoryArea next = new MemoryArea(v.start(), v.end(), flagsOf(v, hugePages));
                if (!areas.isEmpty() && areas.getLast().canAppend(next, earlier)) {
                    next = new MemoryArea(areas.removeLast().start, next.end, next.flags);
                }
                areas.add(next);
            }
        }
        return areas;
    }

    private boolean canAppend(MemoryArea next, List<MemoryArea> earlier) {
        Optional<MemoryArea> other = next.predecessorIn(earlier);
        return end == next.start && flags == next.flags && (other.isEmpty() || other.equals(predecessorIn(earlier)));
    }

    private static int flagsOf(Vma v, boolean hugePages) {
        int size = hugePages ? v.flags() & (VmaFlag.HUGE.bit() | VmaFlag.NOT_HUGE.bit()) : VmaFlag.NOT_HUGE.bit();
        return size | (v.stack() ? VmaFlag.GROWS_DOWN.bit() : 0);
    }

    /** Returns the earlier area whose pages this area takes over. The list must be sorted by address. */
    public Optional<MemoryArea> predecessorIn(List<MemoryArea> earlier) {
        int index = indexAt(earlier, start);
        return index < 0 ? Optional.empty() : Optional.of(earlier.get(index)).filter(area -> area.flags == flags);
    }

    /** Returns the index of the area with an address, or -1. The list must be sorted by address. */
    public static int indexAt(List<MemoryArea> areas, long address) {
        int found = Collections.binarySearch(
                areas, new MemoryArea(address, address, 0), Comparator.comparingLong(MemoryArea::start));
        int index = found >= 0 ? found : -found - 2;
        return index >= 0 && address < areas.get(index).end ? index : -1;
    }

    /** Returns the addresses at which areas take over the pages of earlier areas. */
    public static PageRuns inheritedPages(List<MemoryArea> areas, List<MemoryArea> earlier) {
        PageRuns.Builder pages = new PageRuns.Builder();
        areas.forEach(area ->
                area.predecessorIn(earlier).ifPresent(old -> pages.add(area.start, Math.min(area.end, old.end))));
        return pages.build();
    }

    /** Returns the areas that contain some of these pages. If there are too many, returns those with most pages. */
    public static List<MemoryArea> withPages(List<MemoryArea> areas, PageRuns pages) {
        long[] bytes = new long[areas.size()];
        for (PageRun run : pages.intersect(allPages(areas))) {
            for (int i = indexAt(areas, run.start()); i < areas.size() && areas.get(i).start < run.end(); i++) {
                bytes[i] += Math.min(run.end(), areas.get(i).end) - Math.max(run.start(), areas.get(i).start);
            }
        }
        return IntStream.range(0, areas.size())
                .filter(i -> bytes[i] > 0)
                .boxed()
                .sorted(Comparator.comparingLong(i -> -bytes[i]))
                .limit(MAX_COUNT)
                .sorted()
                .map(areas::get)
                .toList();
    }

    /** Returns all addresses of areas that are sorted by address. */
    public static PageRuns allPages(List<MemoryArea> areas) {
        PageRuns.Builder pages = new PageRuns.Builder();
        areas.forEach(area -> pages.add(area.start, area.end));
        return pages.build();
    }

    /** Returns the mapping that the target has for this area. */
    public Vma asMapping() {
        return new Vma(start, end, Vma.READ | Vma.WRITE, false, 0, "00:00", 0, "", flags | VmaFlag.NOT_FORKED.bit());
    }
}
