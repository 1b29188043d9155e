package org.fulcrum.runtime.job.increment;

import java.util.List;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * The parts of a checkpoint that lie in its page files. An entry of the image, before the description.
 *
 * @param earlyPids the processes that must exist before the page files are read
 * @param files in the order of the label's page files
 * @param carriedPids the processes of containers, whose pages wait in an early process
 */
public record PageIndex(
        @Numbered(1) List<Integer> earlyPids,
        @Numbered(2) List<Memory> memories,
        @Numbered(3) List<Copy> copies,
        @Numbered(4) List<Contents> files,
        @Numbered(5) List<Integer> carriedPids) {
    /** The name of the entry. */
    public static final String ENTRY = "index";

    /** The index of an image without page files. */
    public static final PageIndex NONE = new PageIndex(List.of(), List.of(), List.of(), List.of(), List.of());

    /** The areas of a process that have pages in the files. */
    public record Memory(@Numbered(1) int pid, @Numbered(2) List<MemoryArea> areas) {}

    /** A copied file, by its index in the description, and the name of its entry. */
    public record Copy(@Numbered(1) int index, @Numbered(2) String entry) {}

    /**
     * The contents of one page file.
     *
     * @param entries all names, in their order; if a page occurs twice, the later one counts
     * @param used the pages that the checkpoint takes from this file
     */
    public record Contents(
            @Numbered(1) List<String> entries, @Numbered(2) List<Pages> used) {}

    /** An encoded {@code PageRuns} of a process. */
    public record Pages(@Numbered(1) int pid, @Numbered(2) byte[] runs) {}

    /** Returns the pages of a process that count in the file at a position, or in a later file. */
    PageRuns pagesFrom(int position, int pid) {
        return files.stream()
                .skip(position)
                .flatMap(file -> file.used().stream())
                .filter(used -> used.pid() == pid)
                .map(used -> PageRuns.decode(used.runs()))
                .reduce(PageRuns.NONE, PageRuns::plus);
    }
}
