package org.fulcrum.runtime.move.steps;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.MissingFiles;

/**
 * The mapped files that the target of a move has. The content of all other files travels with the pages.
 *
 * @param hasAll true for the home node, which has every file of its programs
 * @param compared paths about which the target was asked
 * @param missing those of the compared paths that the target lacks
 */
public record TargetFiles(boolean hasAll, Set<String> compared, List<String> missing) {
    /** The files of the home node. */
    public static final TargetFiles ALL = new TargetFiles(true, Set.of(), List.of());

    /** Returns the paths of the files that the target lacks, or about which the target was not asked. */
    Set<String> missingFor(List<Vma> mappings) {
        Set<String> paths = new TreeSet<>(missing);
        if (!hasAll) {
            paths.addAll(MissingFiles.unknownPaths(mappings, compared));
        }
        return paths;
    }
}
