package org.fulcrum.runtime.platform;

import java.util.List;

/**
 * Shared memory that a process has mapped and for which it also has descriptors (memfd_create(2)). The heap of Java's
 * ZGC is an example.
 *
 * @param inode inode number of this memory in its mappings
 * @param bytes size in bytes
 * @param descriptors numbers of the descriptors, at least one
 * @param views additional mappings in the image for memory that the program has unmapped; the program does not have
 *     them
 */
public record OpenMemory(long inode, long bytes, List<Integer> descriptors, List<PageRun> views) {
    /** Copies the lists. */
    public OpenMemory {
        descriptors = List.copyOf(descriptors);
        views = List.copyOf(views);
    }

    /** Returns a copy with other views. */
    public OpenMemory withViews(List<PageRun> others) {
        return new OpenMemory(inode, bytes, descriptors, others);
    }
}
