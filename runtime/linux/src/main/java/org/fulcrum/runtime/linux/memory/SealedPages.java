package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS_NORESERVE;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Memory that a process at home has sealed and cannot write (mseal(2)). Its content cannot change, so it is still the
 * same when the program returns. The body sends these pages with all others. They are received in a temporary buffer
 * and thrown away. Confined to the tracer thread.
 */
public final class SealedPages {
    private static final int READ_WRITE = Vma.READ | Vma.WRITE;

    private final TracedProcess process;
    private final List<Vma> sealed;
    private long destination;
    private long destinationBytes;

    /**
     * Finds the sealed mappings of a process.
     *
     * @param mappings the current mappings, sorted by address
     */
    SealedPages(TracedProcess process, List<Vma> mappings) {
        this.process = process;
        sealed = mappings.stream().filter(SealedPages::isUnchangeable).toList();
    }

    /** Returns whether a mapping is such memory. A deputy must keep its pages, because it cannot receive them again. */
    public static boolean isUnchangeable(Vma v) {
        return v.has(VmaFlag.SEALED) && !v.writable();
    }

    /** Returns the given pages without the sealed ones. */
    Iterable<PageRun> withoutSealed(PageRuns runs) {
        return sealed.isEmpty()
                ? runs
                : () -> splitAtSealed(runs).filter(piece -> !isSealed(piece)).iterator();
    }

    /**
     * Returns where to receive the given pages, in the same order. Sealed pages cannot be written, so they are received
     * in a temporary buffer.
     */
    PageRuns destination(PageRuns runs) {
        if (sealed.isEmpty()) {
            return runs;
        }
        long longest = splitAtSealed(runs)
                .filter(this::isSealed)
                .mapToLong(PageRun::length)
                .max()
                .orElse(0);
        if (longest == 0) {
            return runs;
        }
        close(); // the buffer of an earlier round
        destinationBytes = longest;
        destination = process.callOrThrow(
                process.leader(),
                "mapping a temporary buffer for sealed pages",
                Nr.MMAP,
                0,
                longest,
                READ_WRITE,
                MAP_PRIVATE_ANONYMOUS_NORESERVE,
                -1,
                0);
        PageRuns.Builder places = new PageRuns.Builder();
        splitAtSealed(runs)
                .map(piece -> isSealed(piece) ? new PageRun(destination, destination + piece.length()) : piece)
                .forEach(place -> places.add(place.start(), place.end()));
        return places.build();
    }

    private boolean isSealed(PageRun piece) {
        return sealed.stream().anyMatch(v -> piece.start() >= v.start() && piece.end() <= v.end());
    }

    /** Splits runs of pages where sealed memory begins and ends. */
    private Stream<PageRun> splitAtSealed(PageRuns runs) {
        return runs.stream().mapMulti((run, pieces) -> {
            long at = run.start();
            for (Vma v : sealed) {
                for (long edge : new long[] {v.start(), v.end()}) {
                    if (edge > at && edge < run.end()) {
                        pieces.accept(new PageRun(at, edge));
                        at = edge;
                    }
                }
            }
            pieces.accept(new PageRun(at, run.end()));
        });
    }

    /** Unmaps the temporary buffer for sealed pages. */
    void close() {
        if (destinationBytes > 0) {
            process.call(process.leader(), Nr.MUNMAP, destination, destinationBytes);
            destinationBytes = 0;
        }
    }
}
