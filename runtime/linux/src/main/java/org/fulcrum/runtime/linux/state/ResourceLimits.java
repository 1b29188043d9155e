package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_AS;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_CORE;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_CPU;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_DATA;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_FSIZE;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_MEMLOCK;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_RSS;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_SIGPENDING;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_STACK;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXCPU;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.Privileges;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.ProcessorClock;

/**
 * Resource limits and priority that the host's kernel enforces on a body (getrlimit(2), getpriority(2)). They limit
 * what the body uses on the host, such as memory. Limits on files, descriptors and processes stay with the deputy.
 * Thread-safe.
 */
public final class ResourceLimits {
    private static final int[] BODY_LIMITS = {
        RLIMIT_DATA, RLIMIT_STACK, RLIMIT_RSS, RLIMIT_MEMLOCK, RLIMIT_AS, RLIMIT_SIGPENDING, RLIMIT_CORE, RLIMIT_CPU
    };

    private static final long UNLIMITED = -1;
    private static final int NAME_COLUMNS = 26;
    private static final int VALUE_COLUMNS = 21;
    private static final int LIMIT_BYTES = 16;
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Size of the regions that the runtime maps into a body, in bytes. */
    private static final long OWN_BYTES = ParasiteLayout.regionBytes(ParasiteLayout.BODY_SLOTS) + UsageTable.BYTES;

    private ResourceLimits() {}

    /**
     * Returns the value that a limit of the program must have in its body. Memory limits are raised by the size of the
     * regions that the runtime maps into the body. The kernel counts these regions too (mlockall(2)). The limit on
     * processor time is reduced by the time already used.
     *
     * @param usedNanos processor time that the host's kernel has not counted, in nanoseconds; negative if it counted
     *     too much
     */
    static long forBody(long resource, long value, long usedNanos) {
        if (resource == RLIMIT_CPU) {
            return value < 0 ? value : Math.max(1, value - Math.floorDiv(usedNanos, SECOND_NANOS));
        }
        boolean counts = resource == RLIMIT_AS || resource == RLIMIT_DATA || resource == RLIMIT_MEMLOCK;
        return counts && value > 0 && value < Long.MAX_VALUE - OWN_BYTES ? value + OWN_BYTES : value;
    }

    /**
     * Returns the nice value of a process, then the soft and the hard limit of each kind that a body gets. A body has
     * no capabilities. So if the process may lock any amount of memory, the body gets no limit on locked memory.
     */
    public static List<Long> read(int pid) {
        List<Long> values = new ArrayList<>();
        values.add((long) Niceness.of(pid));
        List<Long> limits = all(pid);
        if (limits.isEmpty()) {
            throw unreadable(pid);
        }
        for (int resource : BODY_LIMITS) {
            boolean exempt = resource == RLIMIT_MEMLOCK && Privileges.mayLockAnyMemory(pid);
            values.addAll(exempt ? List.of(UNLIMITED, UNLIMITED) : limits.subList(2 * resource, 2 * resource + 2));
        }
        return values;
    }

    /**
     * Returns the soft and the hard value of each limit, in the order of their numbers; -1 means unlimited. Empty if
     * the process has ended.
     */
    public static List<Long> all(int pid) {
        // Do not use prlimit(2): it needs CAP_SYS_RESOURCE if the program has just changed its user.
        List<Long> limits = new ArrayList<>();
        ProcFs.text(pid, "limits").orElse("").lines().skip(1).forEach(line -> {
            limits.add(limit(
                    line.substring(NAME_COLUMNS, NAME_COLUMNS + VALUE_COLUMNS).strip()));
            limits.add(limit(line.substring(NAME_COLUMNS + VALUE_COLUMNS, NAME_COLUMNS + 2 * VALUE_COLUMNS)
                    .strip()));
        });
        return List.copyOf(limits);
    }

    /**
     * Returns whether two results of {@link #all} differ in a limit that the deputy alone does not enforce. These are
     * the limits of the body, and RLIMIT_FSIZE, because home's runtime writes for a deputy without this limit.
     */
    public static boolean differAway(List<Long> a, List<Long> b) {
        return !a.isEmpty()
                && !b.isEmpty()
                && IntStream.concat(Arrays.stream(BODY_LIMITS), IntStream.of(RLIMIT_FSIZE))
                        .anyMatch(r -> !a.subList(2 * r, 2 * r + 2).equals(b.subList(2 * r, 2 * r + 2)));
    }

    /** Returns the limit RLIMIT_FSIZE in bytes, or -1 if there is no limit. */
    public static long maxFileSize(int pid) {
        return soft(pid, RLIMIT_FSIZE);
    }

    /** Returns the soft value of a limit; -1 if there is no limit, or if the process has ended. */
    public static long soft(int pid, int resource) {
        List<Long> limits = all(pid);
        return limits.isEmpty() ? UNLIMITED : limits.get(2 * resource);
    }

    /**
     * Raises the limit on open files, so that a process may use all descriptor numbers below {@code below}. Never
     * lowers the limit.
     */
    public static void allowDescriptors(int pid, int below) {
        NativeMemory limit = new NativeMemory(LIMIT_BYTES);
        long result = Kernel.call(Nr.PRLIMIT64, pid, RLIMIT_NOFILE, 0, limit.address());
        if (!Kernel.failed(result) && Long.compareUnsigned(limit.getLong(0), below) < 0) {
            set(
                    pid,
                    RLIMIT_NOFILE,
                    below,
                    Long.compareUnsigned(limit.getLong(8), below) < 0 ? below : limit.getLong(8));
        }
    }

    /**
     * Applies RLIMIT_CPU to the sum of the time on this node and on others. Like the kernel, this method sends SIGKILL
     * at the hard limit. At the soft limit it sends SIGXCPU, and raises that limit to the next second.
     *
     * @param awayNanos processor time that this node's kernel has not counted, in nanoseconds
     */
    public static void enforceProcessorTime(int pid, long awayNanos) {
        List<Long> limits = all(pid);
        if (limits.isEmpty() || limits.get(2 * RLIMIT_CPU) < 0) {
            return;
        }
        long soft = limits.get(2 * RLIMIT_CPU);
        long hard = limits.get(2 * RLIMIT_CPU + 1);
        long seconds = (UsageReader.nanos(pid, ProcessorClock.EXACT, new NativeMemory(LIMIT_BYTES)) + awayNanos)
                / SECOND_NANOS;
        if (hard >= 0 && seconds >= hard) {
            Signals.send(pid, SIGKILL);
        } else if (seconds >= soft) {
            set(pid, RLIMIT_CPU, seconds + 1, hard);
            Signals.send(pid, SIGXCPU);
        }
    }

    /**
     * Removes the limit on locked memory from a new body, if this runtime may do so. The body must lock the program's
     * memory before it gets the program's limits.
     */
    public static void allowLockedMemory(int pid) {
        set(pid, RLIMIT_MEMLOCK, UNLIMITED, UNLIMITED);
    }

    /**
     * Gives a body a limit of its program, as {@link #forBody} converts it.
     *
     * @return false if this runtime may not raise the limit
     */
    public static boolean setForBody(int pid, long resource, long soft, long hard, long usedNanos) {
        return set(pid, resource, forBody(resource, soft, usedNanos), forBody(resource, hard, usedNanos));
    }

    /** Sets a limit of a process. Returns false if this runtime may not do so. */
    public static boolean set(int pid, long resource, long soft, long hard) {
        NativeMemory limit = new NativeMemory(LIMIT_BYTES);
        limit.putLong(0, soft);
        limit.putLong(8, hard);
        return !Kernel.failed(Kernel.call(Nr.PRLIMIT64, pid, resource, limit.address(), 0));
    }

    /** Returns whether a process may write a core file. */
    public static boolean allowsCoreDump(int pid) {
        NativeMemory limit = new NativeMemory(LIMIT_BYTES);
        return !Kernel.failed(Kernel.call(Nr.PRLIMIT64, pid, RLIMIT_CORE, 0, limit.address())) && limit.getLong(0) != 0;
    }

    private static long limit(String word) {
        return word.equals("unlimited") ? UNLIMITED : Long.parseUnsignedLong(word);
    }

    private static IllegalStateException unreadable(int pid) {
        return new IllegalStateException("cannot read the limits of process " + pid);
    }

    /**
     * Applies the values from {@link #read} to a body. A limit that this runtime may not raise stays lower.
     *
     * @param usedNanos processor time that the host's kernel has not counted, in nanoseconds
     * @return whether the body has got the limit on locked memory
     */
    public static boolean apply(int pid, List<Long> values, long usedNanos) {
        if (values.size() != 1 + 2 * BODY_LIMITS.length) {
            throw new IllegalArgumentException(values.size() + " limits");
        }
        Niceness.set(pid, values.getFirst().intValue());
        boolean mayLock = false;
        for (int i = 0; i < BODY_LIMITS.length; i++) {
            boolean isSet = setForBody(pid, BODY_LIMITS[i], values.get(1 + 2 * i), values.get(2 + 2 * i), usedNanos);
            mayLock |= BODY_LIMITS[i] == RLIMIT_MEMLOCK && isSet;
        }
        return mayLock;
    }

    /** Returns whether a process has a limit on the size of its mappings. */
    public static boolean limitsMappings(int pid) {
        List<Long> limits = all(pid);
        return limits.isEmpty() || limits.get(2 * RLIMIT_AS) != -1 || limits.get(2 * RLIMIT_DATA) != -1;
    }
}
