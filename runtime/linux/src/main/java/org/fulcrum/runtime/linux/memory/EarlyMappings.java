package org.fulcrum.runtime.linux.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.MappingDiff;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.Vma;

/**
 * The files that a new body may map, and the mappings of them that it gets before the pause. Confined to the tracer
 * thread.
 */
public final class EarlyMappings {
    private final TracedProcess process;
    private final BodyFiles files;
    private final Map<Long, Vma> byStart = new HashMap<>();

    /** Creates an instance for a body without such mappings. */
    public EarlyMappings(TracedProcess process, BodyFiles files) {
        this.process = process;
        this.files = files;
    }

    BodyFiles files() {
        return files;
    }

    /**
     * Replaces the mappings of the empty body with those of a program's files. Needs the scratch region, and must
     * precede {@link StagedMemory}.
     */
    public void create(List<Vma> program) {
        Map<Boolean, List<Vma>> byUse =
                process.mappings().stream().collect(Collectors.partitioningBy(Vma::kernelOwned));
        MappingBatch.unmap(process, MappingDiff.plan(byUse.getOrDefault(false, List.of()), List.of()));
        List<Vma> vdso = byUse.getOrDefault(true, List.of());
        List<Vma> possible = program.stream()
                .filter(v -> v.fileBacked()
                        && !v.mailbox()
                        && files.contains(v.filePath())
                        && !v.overlaps(MemoryArea.STAGING_START, MemoryArea.STAGING_END))
                .filter(v -> vdso.stream().noneMatch(own -> own.overlaps(v.start(), v.end())))
                .map(v -> v.withFlags(0))
                .toList();
        possible.forEach(v -> byStart.put(v.start(), v));
        MappingBatch.map(
                process,
                MappingDiff.plan(List.of(), possible),
                Optional.of(files),
                new FileViews(process, List.of(), List.of()));
    }

    /** Removes the mappings again. */
    public void remove() {
        MappingBatch.unmap(process, MappingDiff.plan(List.copyOf(byStart.values()), List.of()));
        byStart.clear();
    }

    /** Returns the mappings that the program still has. */
    List<Vma> matching(List<Vma> wanted) {
        List<Vma> kept = new ArrayList<>();
        for (Vma v : wanted) {
            Vma early = byStart.get(v.start());
            if (early != null && early.end() == v.end() && early.sameBacking(v)) {
                kept.add(early);
            }
        }
        return kept;
    }
}
