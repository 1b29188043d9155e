package org.fulcrum.runtime.job.copy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.fulcrum.runtime.linux.pages.PageSelection;

/**
 * The parts of a job that its destination has received while the job ran.
 *
 * @param processes the pids of the processes that exist there, as the job sees them
 * @param selectors returns for such a pid the search for the pages that have changed since
 * @param files the indexes of the files whose contents have arrived
 * @param scratchDigests the scratch files whose contents have arrived, by their paths
 */
public record HeadStart(
        Set<Integer> processes,
        IntFunction<PageSelection.Selector> selectors,
        List<Integer> files,
        Map<String, Supplier<String>> scratchDigests) {
    /** The destination has nothing yet. */
    public static final HeadStart NONE = new HeadStart(Set.of(), _ -> PageSelection.Selector.ALL, List.of(), Map.of());
}
