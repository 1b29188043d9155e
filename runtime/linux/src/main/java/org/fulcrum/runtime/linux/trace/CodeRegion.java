package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.Vma;

/**
 * A kind of mapping with code of Fulcrum that stays in a program. Such a mapping moves with the program's memory,
 * because a thread may execute its code at the next move. Its methods must run on the tracer thread.
 *
 * @param marker text at the start of the mapping, by which every runtime finds it again
 * @param bytes size of the mapping
 */
public record CodeRegion(String marker, int bytes) {
    private static final int READ_EXEC = Vma.READ | Vma.EXEC;

    /**
     * Returns the address of the region that an earlier move has made, if it is among the mappings. The region may
     * consist of several mappings: the kernel does not always merge them again after a part has received pages.
     */
    public OptionalLong find(TracedProcess process, List<Vma> mappings) {
        long start = 0;
        long end = 0;
        for (Vma v : mappings.reversed()) {
            if (v.protection() == READ_EXEC && v.path().isEmpty()) {
                end = v.end() == start ? end : v.end();
                start = v.start();
                if (end - start >= bytes && hasMarker(process, start)) {
                    return OptionalLong.of(start);
                }
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Maps a new region and returns its address.
     *
     * @param preferred address of the region if it is free; 0 lets the kernel choose
     */
    public long create(TracedProcess process, long preferred) {
        long region = process.callOrThrow(
                process.leader(),
                "mapping memory for code of Fulcrum",
                Nr.MMAP,
                preferred,
                bytes,
                READ_EXEC,
                MAP_PRIVATE_ANONYMOUS,
                -1,
                0);
        Parasite.write(process.pid(), region, markerBytes());
        return region;
    }

    private boolean hasMarker(TracedProcess process, long start) {
        try {
            return Arrays.equals(markerBytes(), process.memory().read(process.pid(), start, marker.length()));
        } catch (KernelException unreadable) {
            return false;
        }
    }

    private byte[] markerBytes() {
        return marker.getBytes(StandardCharsets.US_ASCII);
    }
}
