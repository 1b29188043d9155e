package org.fulcrum.runtime.linux.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.trace.CodeRegion;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * A {@link CodeRegion} with the code with which threads complete calls that a move has interrupted
 * ({@link ParasiteLayout#FINISH}). The iovecs of interrupted transfers follow the code, because they may be too large
 * for a stack. An instance serves one capture. Confined to the tracer thread.
 */
final class FinishCodeRegion {
    /** Size of the mapping, in bytes. When the mapping is full, the oldest iovecs are overwritten. */
    private static final int REGION_BYTES = 1 << 16;

    /** If the code changes, the marker must change too: programs keep their region when the runtime is upgraded. */
    private static final CodeRegion REGION = new CodeRegion("fulcrum's calls\n", REGION_BYTES);

    private static final int NEXT_OFFSET = 16;
    private static final int CODE_OFFSET = 64;
    private static final int VECTORS_OFFSET = CODE_OFFSET + ParasiteLayout.FINISH_BYTES;

    private final TracedProcess process;
    private long address;

    FinishCodeRegion(TracedProcess process) {
        this.process = process;
    }

    /** Returns the address of the code in the process. */
    long code() {
        return region() + CODE_OFFSET;
    }

    /** Stores an array of iovecs in the process. Returns its address. */
    long storeVectors(byte[] vectors) {
        long next = ByteBuffer.wrap(process.memory().read(process.pid(), region() + NEXT_OFFSET, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(0);
        long at = next < VECTORS_OFFSET || next + vectors.length > REGION_BYTES ? VECTORS_OFFSET : next;
        byte[] end = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(at + vectors.length)
                .array();
        Parasite.write(process.pid(), region() + NEXT_OFFSET, end);
        Parasite.write(process.pid(), region() + at, vectors);
        return region() + at;
    }

    /** Returns the mapping that an earlier move has made, or makes a new mapping. */
    private long region() {
        if (address == 0) {
            address = REGION.find(process, process.mappings()).orElseGet(() -> REGION.create(process, 0));
            // An existing region lacks the code if a runtime died directly after it had made the region.
            Parasite.write(process.pid(), address + CODE_OFFSET, Parasite.finishCode());
        }
        return address;
    }
}
