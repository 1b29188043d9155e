package org.fulcrum.runtime.guest.marshal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Locations in a body's memory for the output buffers of one call, in the order in which their bytes arrive. */
public final class OutBuffers {
    /**
     * The location of one buffer.
     *
     * @param pieces addresses and lengths of the parts of the buffer, alternating
     * @param sent bytes that the buffer contained before the call; null if the buffer is only output
     * @param optional whether the call succeeds even if the buffer cannot be written
     */
    @SuppressWarnings("ArrayRecordComponent")
    public // never compared
    record Target(long[] pieces, byte @Nullable [] sent, boolean optional) {}

    private final List<Target> targets = new ArrayList<>(2);

    /** Adds a buffer at one address. */
    void add(long address, int length) {
        addScattered(new long[] {address, length});
    }

    /**
     * Adds a buffer that is spread over several locations: address, length, address, length, …. Bytes for address 0 are
     * discarded.
     */
    void addScattered(long[] pieces) {
        targets.add(new Target(pieces, null, false));
    }

    /**
     * Adds a buffer that is also input. If several arguments point to the same buffer, their targets share one array of
     * bytes. So each target shows what the earlier ones have written.
     */
    void addChangeable(long address, byte[] sent, boolean optional) {
        byte[] shared = sent;
        for (Target earlier : targets) {
            byte[] bytes = earlier.sent();
            if (bytes != null && earlier.pieces()[0] == address && bytes.length == sent.length) {
                shared = bytes;
            }
        }
        targets.add(new Target(new long[] {address, sent.length}, shared, optional));
    }

    /** Returns the number of buffers. */
    public int count() {
        return targets.size();
    }

    /** Returns the location of one buffer. */
    public Target target(int index) {
        return targets.get(index);
    }

    /** Returns the addresses and lengths of the parts of one buffer, alternating. */
    public long[] pieces(int index) {
        return targets.get(index).pieces();
    }
}
