package org.fulcrum.runtime.precopy;

import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.wire.Wire;

/**
 * The progress of the rounds.
 *
 * @param round number of the current or the last round
 * @param sentBytes bytes of all rounds so far
 * @param remainingBytes bytes that will probably follow
 * @param sendMillis time in which {@code sentBytes} were sent
 * @param scanMillis duration of the last search for pages
 * @param runPercent part of the time in which the program runs
 */
public record PrecopyStatus(
        int round, long sentBytes, long remainingBytes, long sendMillis, long scanMillis, int runPercent) {
    /** The status before the first round. */
    public static final PrecopyStatus NONE = new PrecopyStatus(0, 0, 0, 0, 0, 100);

    /** Assumed speed of a transfer that was not measured yet. */
    public static final double ASSUMED_BYTES_PER_SECOND = 500e6;

    private static final long MIN_MEASURED_BYTES = 4 << 20;

    /** Returns the speed of the transfer so far. */
    public double bytesPerSecond() {
        return Bandwidth.OF_NODE.limited(
                sentBytes < MIN_MEASURED_BYTES ? ASSUMED_BYTES_PER_SECOND : sentBytes * 1e3 / Math.max(1, sendMillis));
    }

    /** Returns the payload of a frame. */
    public byte[] encode() {
        return Wire.writer()
                .putInt(round)
                .putLong(sentBytes)
                .putLong(remainingBytes)
                .putLong(sendMillis)
                .putLong(scanMillis)
                .putInt(runPercent)
                .payload();
    }

    /** Reads the payload of a frame. */
    public static PrecopyStatus decode(FrameReader r) throws FrameException {
        return new PrecopyStatus(r.int32(), r.int64(), r.int64(), r.int64(), r.int64(), r.int32());
    }
}
