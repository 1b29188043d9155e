package org.fulcrum.runtime.abi;

/** Clocks, and flags of timers (clock_gettime(2), timer_create(2)). */
public final class ClockFlags {
    public static final int CLOCK_REALTIME = 0;
    public static final int CLOCK_MONOTONIC = 1;
    public static final int CLOCK_MONOTONIC_RAW = 4;
    public static final int CLOCK_BOOTTIME = 7;
    public static final int CLOCK_REALTIME_ALARM = 8;
    public static final int CLOCK_BOOTTIME_ALARM = 9;

    public static final int SIGEV_NONE = 1;
    public static final int SIGEV_THREAD_ID = 4;

    public static final int TIMER_ABSTIME = 1;

    private ClockFlags() {}
}
