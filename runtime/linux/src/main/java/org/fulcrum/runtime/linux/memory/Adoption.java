package org.fulcrum.runtime.linux.memory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.fulcrum.runtime.linux.pages.GuardPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Vma;

/**
 * The work with which a stopped process takes over its {@link StagedMemory}.
 *
 * @param mappings the mappings that the steps create, sorted by address
 * @param stagingStart first address of the staged memory
 * @param stagingEnd first address after the staged memory; 0 if there is none
 * @param earlier the mappings with their flags that the process had before the staging
 */
public record Adoption(List<Vma> mappings, List<Step> steps, long stagingStart, long stagingEnd, List<Vma> earlier) {
    /** The work of a process without staged memory. */
    public static final Adoption NONE = new Adoption(List.of(), List.of(), 0, 0, List.of());

    /** Like {@link #NONE}, for a deputy. Reads the flags of its mappings now, so that the pause does not have to. */
    public static Adoption withoutPages(int pid) throws IOException {
        return new Adoption(List.of(), List.of(), 0, 0, GuardPages.splitMappings(pid, ProcFs.mappingsWithFlags(pid)));
    }

    /**
     * Returns the mappings of the process without the staged memory. To report flags, the kernel would examine each
     * staged page. So the flags come from the time before the staging; a deputy does not change them.
     */
    List<Vma> ownMappings(TracedProcess process, boolean needsFlags) {
        if (needsFlags && earlier.isEmpty()) {
            return process.mappingsWithFlags();
        }
        NavigableMap<Long, Vma> byEnd = new TreeMap<>();
        earlier.forEach(v -> byEnd.put(v.end(), v));
        List<Vma> own = new ArrayList<>();
        for (Vma v : process.mappings()) {
            if (v.inode() != 0 || v.start() < stagingStart || v.end() > stagingEnd) {
                own.addAll(withFlags(v, byEnd.tailMap(v.start(), false).values()));
            }
        }
        return own;
    }

    private static List<Vma> withFlags(Vma v, Collection<Vma> fromItsStart) {
        List<Vma> parts = new ArrayList<>();
        for (Vma old : fromItsStart) {
            if (old.start() >= v.end()) {
                break;
            }
            if (old.inode() == v.inode()) {
                parts.add(v.slice(old.start(), old.end()).withFlags(old.flags()));
            }
        }
        return parts.stream().mapToLong(Vma::length).sum() == v.length() ? parts : List.of(v);
    }

    /** Returns what becomes of a list of mappings through the steps. */
    List<Vma> applyTo(List<Vma> existing) {
        if (mappings.isEmpty()) {
            return existing;
        }
        NavigableMap<Long, Vma> result = new TreeMap<>();
        existing.forEach(v -> result.put(v.start(), v));
        for (Vma adopted : mappings) {
            splitAt(result, adopted.start());
            splitAt(result, adopted.end());
            result.subMap(adopted.start(), adopted.end()).clear();
            result.put(adopted.start(), adopted);
        }
        return List.copyOf(result.values());
    }

    private static void splitAt(NavigableMap<Long, Vma> byStart, long address) {
        Map.Entry<Long, Vma> below = byStart.lowerEntry(address);
        if (below != null && below.getValue().end() > address) {
            Vma v = below.getValue();
            byStart.put(v.start(), v.slice(v.start(), address));
            byStart.put(address, v.slice(address, v.end()));
        }
    }
}
