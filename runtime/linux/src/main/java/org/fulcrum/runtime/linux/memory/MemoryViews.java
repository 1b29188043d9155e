package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED_FIXED_NORESERVE;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;

/**
 * Maps shared memory that a body has open but not mapped, for the time of a move. Only mapped memory is transferred,
 * and the body may have written data there before it removed the mapping. Confined to the tracer thread.
 */
public final class MemoryViews {
    private MemoryViews() {}

    /**
     * Maps the unmapped parts of open shared memory in a stopped body. Returns the open memory, with the new mappings
     * as its views.
     */
    public static List<OpenMemory> mapOpenMemory(TracedProcess body) {
        List<Vma> mappings = body.mappings();
        List<OpenMemory> withViews = new ArrayList<>();
        for (OpenMemory memory : MemoryDescriptors.of(body.pid(), mappings)) {
            List<PageRun> views = new ArrayList<>();
            for (PageRun part : MemoryDescriptors.unmapped(body.pid(), memory, mappings)) {
                long address = body.findFreeAddress(List.of(), part.length());
                body.callOrThrow(
                        body.leader(),
                        "mapping open memory",
                        Nr.MMAP,
                        address,
                        part.length(),
                        Vma.READ | Vma.WRITE,
                        MAP_SHARED_FIXED_NORESERVE,
                        memory.descriptors().getFirst(),
                        part.start());
                views.add(new PageRun(address, address + part.length()));
            }
            withViews.add(memory.withViews(views));
        }
        return withViews;
    }

    /** Returns the steps that unmap the views again. */
    public static List<Step> unmapSteps(List<OpenMemory> memories) {
        return memories.stream()
                .flatMap(memory -> memory.views().stream())
                .map(view -> Step.of("munmap", Nr.MUNMAP, view.start(), view.length()))
                .toList();
    }
}
