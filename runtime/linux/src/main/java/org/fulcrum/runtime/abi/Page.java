package org.fulcrum.runtime.abi;

/** Sizes of pages of memory. */
public final class Page {
    public static final long PAGE_BYTES = 4096;

    /** Size of a transparent huge page. */
    public static final long HUGE_PAGE_BYTES = 2 << 20;

    private Page() {}
}
