package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_BOOTTIME;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_BOOTTIME_ALARM;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_MONOTONIC;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_MONOTONIC_RAW;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_REALTIME;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;

/** Clocks of this node and of its time namespace (time_namespaces(7)). Thread-safe. */
public final class Clocks {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** Max duration of a comparison of two clocks. A slower comparison was interrupted, and is repeated. */
    private static final long MAX_COMPARISON_NANOS = 20_000;

    private static final int MAX_COMPARISONS = 100;

    /** Two leads of the raw clock count as equal up to this difference. */
    private static final long RAW_TOLERANCE_NANOS = 200_000;

    private Clocks() {}

    /**
     * Values of the clocks at one moment, in nanoseconds.
     *
     * @param monotonic CLOCK_MONOTONIC
     * @param boot CLOCK_BOOTTIME
     */
    public record Reading(long monotonic, long boot) {}

    /** Returns the current values of this node's clocks. */
    public static Reading now() {
        return new Reading(read(CLOCK_MONOTONIC), read(CLOCK_BOOTTIME));
    }

    /**
     * Returns the time by which CLOCK_MONOTONIC_RAW is ahead of CLOCK_MONOTONIC, in nanoseconds. NTP corrects only the
     * second clock, so the lead differs between machines. A time namespace cannot change the lead.
     */
    public static long rawLeadNanos() {
        for (int i = 1; ; i++) {
            long before = read(CLOCK_MONOTONIC);
            long raw = read(CLOCK_MONOTONIC_RAW);
            long duration = read(CLOCK_MONOTONIC) - before;
            if (duration <= MAX_COMPARISON_NANOS || i == MAX_COMPARISONS) {
                return raw - before - duration / 2;
            }
        }
    }

    /** Returns whether this node has the same {@link #rawLeadNanos} as another node. */
    public static boolean hasRawLead(long nanos) {
        return Math.abs(nanos - rawLeadNanos()) <= RAW_TOLERANCE_NANOS;
    }

    /**
     * Returns the offsets for a new time namespace whose clocks show the values {@code wanted} now. The offsets are
     * relative to the machine's initial time namespace, as the kernel requires.
     */
    public static Reading offsetsFor(Reading wanted) throws IOException {
        Reading now = now();
        Reading own = offsetsOf("self");
        return new Reading(
                own.monotonic() + wanted.monotonic() - now.monotonic(), own.boot() + wanted.boot() - now.boot());
    }

    /** Returns the current values of the clocks of a process, which may have a time namespace of its own. */
    public static Reading of(int pid) throws IOException {
        Reading its = offsetsOf(Integer.toString(pid));
        Reading own = offsetsOf("self");
        Reading now = now();
        return new Reading(now.monotonic() + its.monotonic() - own.monotonic(), now.boot() + its.boot() - own.boot());
    }

    /** Returns the current value of one clock of a process, in nanoseconds. 0 if the process has ended. */
    public static long of(int pid, int clock) {
        try {
            return switch (clock) {
                case CLOCK_MONOTONIC -> of(pid).monotonic();
                case CLOCK_BOOTTIME, CLOCK_BOOTTIME_ALARM -> of(pid).boot();
                default -> read(CLOCK_REALTIME);
            };
        } catch (IOException ended) {
            return 0;
        }
    }

    private static Reading offsetsOf(String process) throws IOException {
        long monotonic = 0;
        long boot = 0;
        for (String line : Files.readAllLines(Path.of("/proc", process, "timens_offsets"))) {
            String[] words = line.strip().split("\\s+");
            long offset = Long.parseLong(words[1]) * NANOS_PER_SECOND + Long.parseLong(words[2]);
            if (words[0].equals("monotonic")) {
                monotonic = offset;
            } else {
                boot = offset;
            }
        }
        return new Reading(monotonic, boot);
    }

    private static long read(int clock) {
        NativeMemory m = new NativeMemory(16);
        Kernel.check(Kernel.call(Nr.CLOCK_GETTIME, clock, m.address()), "clock_gettime");
        return m.getLong(0) * NANOS_PER_SECOND + m.getLong(8);
    }
}
