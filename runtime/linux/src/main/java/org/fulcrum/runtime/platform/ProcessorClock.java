package org.fulcrum.runtime.platform;

import java.util.Arrays;
import java.util.Optional;

/**
 * Kinds of processor clocks of a process or thread. Each has a code in the kernel's clock ids (linux/posix-timers.h).
 */
public enum ProcessorClock {
    /** User and system time, in ticks (CPUCLOCK_PROF). */
    ALL(0),
    /** User time only, in ticks (CPUCLOCK_VIRT). */
    USER(1),
    /** User and system time, exact (CPUCLOCK_SCHED). */
    EXACT(2);

    private static final long MICRO_NANOS = 1000;
    private final int code;

    ProcessorClock(int code) {
        this.code = code;
    }

    /** Returns the clock with this code. Empty if there is none. */
    public static Optional<ProcessorClock> ofCode(int code) {
        return Arrays.stream(values()).filter(c -> c.code == code).findFirst();
    }

    /** Returns the code of this clock. */
    public int code() {
        return code;
    }

    /** Returns the value of this clock after the given usage, in nanoseconds. */
    public long nanosAfter(ResourceUsage usage) {
        return switch (this) {
            case ALL -> (usage.userMicros() + usage.systemMicros()) * MICRO_NANOS;
            case USER -> usage.userMicros() * MICRO_NANOS;
            case EXACT -> usage.clockNanos();
        };
    }
}
