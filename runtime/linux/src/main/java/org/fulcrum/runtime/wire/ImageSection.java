package org.fulcrum.runtime.wire;

/**
 * The sections of an image. A tag is never used for another content. An image begins with its number of sections (u16).
 * Each section has a tag (u16), whether it is required (boolean), and its content (bytes). The journal stores only the
 * first five sections.
 *
 * <pre>
 * PROCESS      pid, scratch region, memory bounds, auxv, name, time of the capture
 * THREADS      per thread: tid, registers, signal mask, rseq, robust list, clear_child_tid, alternate stack,
 *              pending signals
 * SCHEDULING   per thread: policy, niceness, affinity, timer slack
 * MAPPINGS     mappings and their advice
 * SIGNALS      signal actions, pending signals of the process
 * TIMERS       timers of threads
 * OPEN_MEMORY  shared memory that the program has open
 * SETTINGS     protection keys, locking of new mappings, CPU timers, transparent huge pages, AMX
 * PAGES        the pages that will be sent, and the mappings that are sent completely
 * USAGE        resource usage of the process and its threads, memory peaks
 * KEPT_PAGES   the pre-copied pages that are still valid, with their areas
 * </pre>
 */
enum ImageSection {
    PROCESS(1, true),
    THREADS(2, true),
    SCHEDULING(3, true),
    MAPPINGS(4, true),
    SIGNALS(5, true),
    TIMERS(6, true),
    OPEN_MEMORY(7, true),
    SETTINGS(8, true),
    PAGES(9, true),
    USAGE(10, false),
    KEPT_PAGES(11, true);

    final int tag;
    /** Whether a reader that does not know the section must refuse the image. */
    final boolean required;

    ImageSection(int tag, boolean required) {
        this.tag = tag;
        this.required = required;
    }
}
