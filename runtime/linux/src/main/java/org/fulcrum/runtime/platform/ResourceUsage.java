package org.fulcrum.runtime.platform;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Resources that a thread or process has used so far.
 *
 * @param clockNanos processor clock (clock_gettime(2)), in nanoseconds
 * @param userMicros processor time of the program itself, in microseconds
 * @param systemMicros processor time of the kernel for the program, in microseconds
 * @param maxResidentKilobytes max resident memory, in KiB
 * @param counts the other fields of struct rusage, in the same order (getrusage(2))
 */
public record ResourceUsage(
        long clockNanos, long userMicros, long systemMicros, long maxResidentKilobytes, List<Long> counts) {
    /** Size of a struct rusage, in bytes. */
    public static final int RUSAGE_BYTES = 144;

    /** Number of fields that follow the max resident memory in a struct rusage (getrusage(2)). */
    public static final int COUNTS = 13;

    private static final long SECOND_MICROS = 1_000_000;
    private static final long MICRO_NANOS = 1000;

    /** No usage. */
    public static final ResourceUsage NONE = new ResourceUsage(0, 0, 0, 0, Collections.nCopies(COUNTS, 0L));

    /** Combines two values of the same kind. */
    private interface Sum {
        long of(long a, long b);
    }

    /** Copies the list. */
    public ResourceUsage {
        counts = List.copyOf(counts);
        if (counts.size() != COUNTS) {
            throw new IllegalArgumentException(counts.size() + " counts");
        }
    }

    /** Reads a struct rusage from the current position of a little-endian buffer. */
    public static ResourceUsage read(long clockNanos, ByteBuffer rusage) {
        long user = rusage.getLong() * SECOND_MICROS + rusage.getLong();
        long system = rusage.getLong() * SECOND_MICROS + rusage.getLong();
        long resident = rusage.getLong();
        List<Long> counts = new ArrayList<>();
        for (int i = 0; i < COUNTS; i++) {
            counts.add(rusage.getLong());
        }
        return new ResourceUsage(clockNanos, user, system, resident, counts);
    }

    /** Writes this usage as a struct rusage. */
    public void write(ByteBuffer rusage) {
        rusage.putLong(userMicros / SECOND_MICROS).putLong(userMicros % SECOND_MICROS);
        rusage.putLong(systemMicros / SECOND_MICROS).putLong(systemMicros % SECOND_MICROS);
        rusage.putLong(maxResidentKilobytes);
        counts.forEach(rusage::putLong);
    }

    /** Returns the sum of both usages. */
    public ResourceUsage plus(ResourceUsage other) {
        return combine(other, Long::sum);
    }

    /** Returns the usage since {@code earlier}. A value is negative if the earlier value was higher. */
    public ResourceUsage since(ResourceUsage earlier) {
        return combine(earlier, (a, b) -> a - b);
    }

    /** Returns a copy with 0 instead of negative values. */
    public ResourceUsage withoutNegatives() {
        return combine(NONE, Math::max);
    }

    /**
     * Returns a copy in which neither user nor system time is lower than in {@code earlier}. The kernel reports the two
     * parts of a thread's time only in ticks, so they may seem to decrease. The total time is exact.
     */
    public ResourceUsage neverBelow(ResourceUsage earlier) {
        long time = Math.max(clockNanos / MICRO_NANOS, userMicros + systemMicros);
        long system = Math.min(Math.max(systemMicros, earlier.systemMicros), time - earlier.userMicros);
        long kernel = Math.max(system, earlier.systemMicros);
        long program = Math.max(time - kernel, earlier.userMicros);
        return new ResourceUsage(clockNanos, program, kernel, maxResidentKilobytes, counts);
    }

    private ResourceUsage combine(ResourceUsage other, Sum sum) {
        List<Long> sums = new ArrayList<>();
        for (int i = 0; i < COUNTS; i++) {
            sums.add(sum.of(counts.get(i), other.counts.get(i)));
        }
        return new ResourceUsage(
                sum.of(clockNanos, other.clockNanos),
                sum.of(userMicros, other.userMicros),
                sum.of(systemMicros, other.systemMicros),
                Math.max(maxResidentKilobytes, other.maxResidentKilobytes),
                sums);
    }
}
