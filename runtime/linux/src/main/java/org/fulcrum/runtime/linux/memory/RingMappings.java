package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_NOREPLACE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Vma;

/**
 * Maps io_urings at their former addresses. Since Linux 6.4, neither mmap(2) nor mremap(2) accepts an address for a
 * ring. So all other free addresses are reserved for a moment, which leaves the kernel one choice. Confined to the
 * tracer thread.
 */
public final class RingMappings {
    /** Most systems forbid mappings below this address. */
    private static final long USUAL_START = 64 << 10;

    private static final long END = 0x7fff_ffff_f000L;
    private static final int RESERVATION = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;

    private RingMappings() {}

    /** Creates mappings in a stopped process. {@code rings} has a descriptor of the process for each. */
    public static void map(TracedProcess process, Map<Vma, Integer> rings) {
        if (rings.isEmpty()) {
            return;
        }
        Map<Long, Long> gaps = gapsAround(process, rings.keySet());
        List<Step> steps = new ArrayList<>();
        gaps.forEach((start, bytes) -> steps.add(reserve(start, bytes)));
        rings.keySet().forEach(v -> steps.add(reserve(v.start(), v.length())));
        process.batch(process.leader(), steps);
        rings.forEach((v, fd) -> mapOne(process, v, fd));
        steps.clear();
        gaps.forEach((start, bytes) -> steps.add(Step.of("munmap", Nr.MUNMAP, start, bytes)));
        process.batch(process.leader(), steps);
    }

    private static Step reserve(long start, long bytes) {
        return Step.tolerant("reserving addresses", Nr.MMAP, start, bytes, 0, RESERVATION, -1, 0);
    }

    private static void mapOne(TracedProcess process, Vma v, int fd) {
        process.callOrThrow(process.leader(), "munmap", Nr.MUNMAP, v.start(), v.length());
        long address = process.callOrThrow(
                process.leader(),
                "mapping an io_uring",
                Nr.MMAP,
                0,
                v.length(),
                v.protection(),
                MAP_SHARED,
                fd,
                v.offset());
        if (address != v.start()) {
            throw new IllegalStateException(
                    "mapping " + v + ": the kernel used address 0x" + Long.toHexString(address));
        }
    }

    /** Returns the lengths of the ranges that neither the process nor the rings use, by their starts. */
    private static Map<Long, Long> gapsAround(TracedProcess process, Collection<Vma> rings) {
        TreeMap<Long, Long> endsByStart = new TreeMap<>(Map.of(USUAL_START, USUAL_START, END, END));
        try {
            Stream.concat(ProcFs.mappings(process.pid()).stream(), rings.stream())
                    .filter(v -> v.start() > 0 && v.start() < END)
                    .forEach(v -> endsByStart.put(v.start(), v.end()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<Long, Long> gaps = new TreeMap<>();
        long free = PAGE_BYTES;
        for (Map.Entry<Long, Long> used : endsByStart.entrySet()) {
            if (used.getKey() > free) {
                gaps.put(free, used.getKey() - free);
            }
            free = Math.max(free, used.getValue());
        }
        return gaps;
    }
}
