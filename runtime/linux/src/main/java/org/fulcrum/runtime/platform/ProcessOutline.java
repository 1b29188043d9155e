package org.fulcrum.runtime.platform;

import java.util.List;

/**
 * The parts of a running program that its next body can get before the pause. The image may differ from the outline.
 *
 * @param scratchBase expected address of the scratch region
 * @param files mappings of files
 * @param tids ids of the threads, as the program sees them
 */
public record ProcessOutline(long scratchBase, List<Vma> files, List<Integer> tids) {
    /** Copies the lists. */
    public ProcessOutline {
        files = files.stream().filter(Vma::fileBacked).toList();
        tids = List.copyOf(tids);
    }
}
