package org.fulcrum.runtime.wire;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.files.FileLeases;
import org.fulcrum.runtime.linux.proc.MappingFile;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.Vma;

/**
 * Finds the files that a process maps. Finds the mappings that must be transferred completely, because the target node
 * lacks their file.
 */
public final class MissingFiles {

    private MissingFiles() {}

    /**
     * Returns the identities of the mapped files. Omits files that were replaced or deleted since they were mapped.
     * Also omits files with a write lease, because opening such a file would break the lease.
     */
    public static List<FileIdentity> identities(List<Vma> mappings, FileHashes hashes) {
        FileLeases leases = FileLeases.now();
        Map<String, Vma> byPath = new TreeMap<>();
        mappings.stream()
                .filter(MissingFiles::isFile)
                .filter(v -> !v.deleted() && !leases.isLeased(v))
                .forEach(v -> byPath.putIfAbsent(v.path(), v));
        List<FileIdentity> files = new ArrayList<>();
        byPath.forEach((path, v) -> hashes.identity(path, v.inode()).ifPresent(files::add));
        return files;
    }

    /** Returns the paths of the mapped files that are missing in {@code known}, or that were deleted or replaced. */
    public static Set<String> unknownPaths(List<Vma> mappings, Set<String> known) {
        Set<String> unknown = new java.util.TreeSet<>();
        mappings.stream()
                .filter(MissingFiles::isFile)
                .filter(v -> v.deleted() || !known.contains(v.path()))
                .forEach(v -> unknown.add(v.filePath()));
        return unknown;
    }

    /**
     * Returns the mappings that must be transferred completely, each with the number of its readable bytes.
     *
     * @param missing paths of the files that the target node lacks
     */
    public static Map<Vma, Long> wholeMappings(int pid, List<Vma> mappings, Collection<String> missing) {
        Map<Vma, Long> whole = new LinkedHashMap<>();
        for (Vma v : mappings) {
            if (isFile(v) && missing.contains(v.filePath())) {
                whole.put(v, existingBytes(pid, v));
            }
        }
        return whole;
    }

    /** Returns true if the mapping shows a file. A mailbox does not count, because it is transferred like memory. */
    private static boolean isFile(Vma v) {
        return v.fileBacked() && !v.mailbox();
    }

    /** Returns the number of readable bytes of a mapping. Pages beyond the end of the file cannot be read. */
    private static long existingBytes(int pid, Vma v) {
        try {
            long size = MappingFile.size(pid, v);
            long from = Math.max(0, size - v.offset());
            return Math.min(v.length(), (from + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES);
        } catch (IOException gone) {
            return v.length();
        }
    }
}
