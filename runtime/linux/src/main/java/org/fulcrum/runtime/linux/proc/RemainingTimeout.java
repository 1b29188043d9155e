package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Shortens the timeouts of interrupted system calls. Some calls write the remaining time back to the program's memory
 * when they are interrupted. When they are repeated, they continue with that time (fs/select.c, poll_select_finish;
 * nanosleep(2)). This class does the same for time that passes while no kernel executes the call. Belongs to one
 * thread.
 */
public final class RemainingTimeout {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long MICRO_NANOS = 1000;
    private static final int BYTES = 16;
    private static final int FRACTION_AT = 8;

    private final int pid;
    private final RemoteMemory memory = new RemoteMemory();
    private final NativeMemory time = new NativeMemory(BYTES);

    /** Creates an instance for a process. {@code pid} is its process id on this node. */
    public RemainingTimeout(int pid) {
        this.pid = pid;
    }

    /**
     * Subtracts the time already waited from the timeout of an interrupted call. Nothing changes for calls without a
     * timeout, or whose timeout the kernel does not write back.
     */
    public void shorten(int nr, long[] arguments, long waitedNanos) {
        shorten(nr, arguments, waitedNanos, 0);
    }

    /** Like {@link #shorten(int, long[], long)}, but leaves at least {@code minNanos} of a longer timeout. */
    public void shorten(int nr, long[] arguments, long waitedNanos, long minNanos) {
        switch (nr) {
            case Nr.PPOLL, Nr.PSELECT6 -> shortenAt(arguments[selectTimeoutArgument(nr)], 1, waitedNanos, minNanos);
            case Nr.SELECT -> shortenAt(arguments[selectTimeoutArgument(nr)], MICRO_NANOS, waitedNanos, minNanos);
            case Nr.NANOSLEEP -> shortenAt(arguments[1], 1, waitedNanos, minNanos);
            case Nr.CLOCK_NANOSLEEP ->
                shortenAt((arguments[1] & TIMER_ABSTIME) == 0 ? arguments[3] : 0, 1, waitedNanos, minNanos);
            default -> {}
        }
    }

    /** Returns the index of the timeout among the arguments of select, pselect6 or ppoll; -1 for other calls. */
    public static int selectTimeoutArgument(int nr) {
        return switch (nr) {
            case Nr.PPOLL -> 2;
            case Nr.SELECT, Nr.PSELECT6 -> 4;
            default -> -1;
        };
    }

    /** Returns whether the process has a struct timespec of 0 at an address. */
    public boolean isZero(long address) {
        return memory.readTo(pid, address, time.address(), BYTES) >= 0
                && time.getLong(0) == 0
                && time.getLong(FRACTION_AT) == 0;
    }

    private void shortenAt(long address, long unitNanos, long waitedNanos, long minNanos) {
        if (address == 0 || memory.readTo(pid, address, time.address(), BYTES) < 0) {
            return;
        }
        long seconds = time.getLong(0);
        long fraction = time.getLong(FRACTION_AT);
        if (seconds < 0 || seconds > Long.MAX_VALUE / SECOND_NANOS / 2 || seconds == 0 && fraction == 0) {
            return;
        }
        long left = Math.max(
                Math.min(minNanos, seconds * SECOND_NANOS + fraction * unitNanos),
                remainingNanos(seconds, fraction * unitNanos, waitedNanos));
        time.putLong(0, left / SECOND_NANOS);
        time.putLong(FRACTION_AT, left % SECOND_NANOS / unitNanos);
        // Ignore a failure for read-only memory, as the kernel does.
        memory.writeFrom(pid, address, time.address(), BYTES);
    }

    /** Returns the rest of a timeout after {@code waitedNanos}, in nanoseconds. */
    static long remainingNanos(long seconds, long nanos, long waitedNanos) {
        return Math.max(0, seconds * SECOND_NANOS + nanos - waitedNanos);
    }
}
