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
 */
public record CapturedProcess(ProcessImage image, PageRuns pageRuns, List<Vma> wholeMappings, ProcessUsage usage) {
    /** Copies the list. */
    public CapturedProcess {

        wholeMappings = List.copyOf(wholeMappings);
    }

    /** Creates a captured process whose used resources are unknown. */
    public CapturedProcess(ProcessImage image, PageRuns runs, List<Vma> whole) {
        this(image, runs, whole, ProcessUsage.NONE);
    }
}
