package org.fulcrum.runtime.platform;

import java.util.List;

/**
 * A captured process, and the pages that must be transferred.
 *
 * @param image state of the process
 * @param pageRuns the pages that must be transferred
 * @param wholeMappings mappings for which the target node has no file, so that all their content comes from transferred
 *     pages
 * @param usage processor time and other resources that the process has used
 * @param kept the pages that the target has received while the program ran, and that have not changed since
 */
public record CapturedProcess(
        ProcessImage image, PageRuns pageRuns, List<Vma> wholeMappings, ProcessUsage usage, AreaPages kept) {
    /** Copies the list. */
    public CapturedProcess {

        wholeMappings = List.copyOf(wholeMappings);
    }

    /** Creates a captured process whose used resources are unknown. */
    public CapturedProcess(ProcessImage image, PageRuns runs, List<Vma> whole) {
        this(image, runs, whole, ProcessUsage.NONE, AreaPages.NONE);
    }

    /** Returns a copy with another image of the same process. */
    public CapturedProcess with(ProcessImage other) {
        return new CapturedProcess(other, pageRuns, wholeMappings, usage, kept);
    }

    /** Returns the size of the memory that the target will have. */
    public long bytes() {
        return pageRuns.bytes() + kept.pages().bytes();
    }
}
