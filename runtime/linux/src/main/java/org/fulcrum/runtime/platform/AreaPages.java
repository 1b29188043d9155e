package org.fulcrum.runtime.platform;

import java.util.List;

/** Some pages of a process, and the areas in which they lie. Both are sorted by address. */
public record AreaPages(List<MemoryArea> areas, PageRuns pages) {
    /** No pages. */
    public static final AreaPages NONE = new AreaPages(List.of(), PageRuns.NONE);

    /** Copies the list. */
    public AreaPages {
        areas = List.copyOf(areas);
    }

    /** Returns those of the pages that lie in at most {@link MemoryArea#MAX_COUNT} of the areas. */
    public static AreaPages of(List<MemoryArea> areas, PageRuns pages) {
        List<MemoryArea> used = MemoryArea.withPages(areas, pages);
        return new AreaPages(used, pages.intersect(MemoryArea.allPages(used)));
    }
}
