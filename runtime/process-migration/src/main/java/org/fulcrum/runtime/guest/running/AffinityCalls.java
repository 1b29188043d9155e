package org.fulcrum.runtime.guest.running;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcessorMasks;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelException;

/** Shows and changes the {@link ProcessorMasks} of the program's threads, as the kernel does with real affinities. */
final class AffinityCalls {
    /** Size of the largest mask that Linux reads, in bytes. */
    private static final int MAX_MASK_BYTES = 1024;

    private AffinityCalls() {}

    /** Returns whether a call reads or sets an affinity. */
    static boolean canExecute(int nr) {
        return nr == Nr.SCHED_GETAFFINITY || nr == Nr.SCHED_SETAFFINITY;
    }

    /** Executes a call for a thread of the program, and returns its result. */
    static long execute(BodyContext context, int tid, int nr, long[] arguments) {
        ProcessorMasks masks = context.body().processorMasks();
        int pid = context.body().localPid();
        long bytes = Integer.toUnsignedLong((int) arguments[1]);
        try {
            if (nr == Nr.SCHED_SETAFFINITY) {
                byte[] wanted = bytes == 0
                        ? new byte[0]
                        : new RemoteMemory().read(pid, arguments[2], (int) Math.min(bytes, MAX_MASK_BYTES));
                return masks.set(tid, wanted) ? 0 : -Errno.EINVAL;
            }
            BitSet mask = masks.of(tid);
            int needed = Math.ceilDiv(mask.length(), Long.SIZE) * Long.BYTES;
            if (bytes < needed || bytes % Long.BYTES != 0) {
                return -Errno.EINVAL;
            }
            new RemoteMemory().write(pid, arguments[2], Arrays.copyOf(mask.toByteArray(), needed));
            return needed;
        } catch (KernelException badAddress) {
            return -Errno.EFAULT;
        }
    }

    /** Returns a mask as in the line Cpus_allowed_list of /proc/PID/status, for example {@code 0-3,8}. */
    static String list(BitSet mask) {
        List<String> ranges = new ArrayList<>();
        for (int first = mask.nextSetBit(0); first >= 0; first = mask.nextSetBit(mask.nextClearBit(first))) {
            int last = mask.nextClearBit(first) - 1;
            ranges.add(first == last ? Integer.toString(first) : first + "-" + last);
        }
        return String.join(",", ranges);
    }

    /** Returns a mask as in the line Cpus_allowed of /proc/PID/status, for example {@code 1,0000000f}. */
    static String hex(BitSet mask) {
        int words = Math.ceilDiv(mask.length(), Integer.SIZE);
        return IntStream.iterate(words - 1, word -> word >= 0, word -> word - 1)
                .mapToObj(word -> (word == words - 1 ? "%x" : "%08x")
                        .formatted(
                                Arrays.copyOf(
                                        mask.get(word * Integer.SIZE, (word + 1) * Integer.SIZE)
                                                .toLongArray(),
                                        1)[0]))
                .collect(Collectors.joining(","));
    }
}
