package org.fulcrum.runtime.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A {@link CodeRegion} with the code with which threads complete calls that a move has interrupted. Confined to the
 * tracer thread.
 */
final class FinishCodeRegion {
    /**
     * Size of the mapping for the code, in bytes. When the mapping is full, the oldest code is overwritten. By then,
     * its threads have left that code.
     */
    private static final int REGION_BYTES = 1 << 16;

    private static final CodeRegion REGION = new CodeRegion("fulcrum's rests\n", REGION_BYTES);
    private static final int HEAD_BYTES = 64;
    private static final int NEXT_OFFSET = 16;

    private final TracedProcess process;

    FinishCodeRegion(TracedProcess process) {
        this.process = process;
    }

    /** Reserves {@code bytes} bytes for code, which the caller must write. Returns their address. */
    long reserve(int bytes) {
        long region = region();
        long next = ByteBuffer.wrap(process.memory().read(process.pid(), region + NEXT_OFFSET, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(0);
        long at = next + bytes > REGION_BYTES ? HEAD_BYTES : next;
        setNext(region, at + bytes + Long.BYTES - 1 & -Long.BYTES);
        return region + at;
    }

    private void setNext(long region, long next) {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(next)
                .array();
        Parasite.write(process.pid(), region + NEXT_OFFSET, bytes);
    }

    /** Returns the mapping for code that an earlier move has made, or makes a new mapping. */
    private long region() {
        return REGION.find(process, process.mappings()).orElseGet(() -> {
            long region = REGION.create(process, 0);
            setNext(region, HEAD_BYTES);
            return region;
        });
    }
}
