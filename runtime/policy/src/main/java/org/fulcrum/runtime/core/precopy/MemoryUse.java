package org.fulcrum.runtime.core.precopy;

/**
 * How a program uses its memory, as far as this matters for a move.
 *
 * @param liveBytes memory that can be copied while the program runs
 * @param hotBytes part of this memory that the program changes all the time
 * @param bytesPerSecond rate at which the program changes further pages
 * @param frozenBytes memory that can only be copied in the pause
 * @param scanMillis time that the kernel needs to list the pages
 * @param threads number of threads
 */
public record MemoryUse(
        long liveBytes, long hotBytes, double bytesPerSecond, long frozenBytes, double scanMillis, int threads) {
    /** The use of no memory. */
    public static final MemoryUse NONE = frozen(0, 0);

    /** Returns the use of a program whose whole memory is copied in the pause. */
    public static MemoryUse frozen(long bytes, int threads) {
        return new MemoryUse(0, 0, 0, bytes, 0, threads);
    }

    /** Returns the size of the whole memory. */
    public long bytes() {
        return liveBytes + frozenBytes;
    }

    /** Returns the use of two programs that move together. */
    public MemoryUse plus(MemoryUse other) {
        return new MemoryUse(
                liveBytes + other.liveBytes,
                hotBytes + other.hotBytes,
                bytesPerSecond + other.bytesPerSecond,
                frozenBytes + other.frozenBytes,
                scanMillis + other.scanMillis,
                threads + other.threads);
    }

    /** Returns the memory that changes while the program runs for some time. */
    public long changedBytes(double seconds) {
        return (long) Math.min((double) liveBytes, hotBytes + bytesPerSecond * seconds);
    }
}
