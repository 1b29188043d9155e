package org.fulcrum.runtime.linux.measure;

import java.nio.file.Path;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Measures the processor time that the hypervisor takes from this machine while its processors have work. Reads
 * {@code /proc/stat} (proc(5)). In a PID namespace that file still describes the whole machine. This is correct here,
 * because all users of a processor lose the same part of their time. Not thread-safe.
 */
public final class StolenTime {
    private static final int USER = 1;
    private static final int IDLE = 4;
    private static final int IO_WAIT = 5;
    private static final int STEAL = 8;

    /** Min processor use for a valid result: 10 % of one processor, in ticks per nanosecond. */
    private static final double MIN_TICKS_PER_NANO = 10 / 1e9;

    private final Path proc;
    private final RecentRate used;
    private final RecentRate stolen;
    private long usedBefore;
    private long stolenBefore;
    private boolean hasPrevious;

    /** Starts counting at {@code nowNanos}. {@code proc} is the path of the proc file system. */
    public StolenTime(Path proc, long nowNanos) {
        this.proc = proc;
        this.used = new RecentRate(nowNanos);
        this.stolen = new RecentRate(nowNanos);
    }

    /** Returns the stolen part of the work time in the last 3 s, from 0 to 1. 0 if it is unknown. */
    public double stolenFraction(long nowNanos) {
        String[] words =
                KernelFiles.read(proc.resolve("stat")).split("\n", 2)[0].split(" +", -1);
        if (words.length <= STEAL || !words[0].equals("cpu")) {
            return 0;
        }
        long usedNow = 0;
        for (int i = USER; i < STEAL; i++) {
            usedNow +=
                    i == IDLE || i == IO_WAIT ? 0 : KernelText.number(words[i]).orElse(0);
        }
        long stolenNow = KernelText.number(words[STEAL]).orElse(0);
        double usedRate = used.add(nowNanos, hasPrevious ? Math.max(0, (double) usedNow - usedBefore) : 0);
        double stolenRate = stolen.add(nowNanos, hasPrevious ? Math.max(0, (double) stolenNow - stolenBefore) : 0);
        usedBefore = usedNow;
        stolenBefore = stolenNow;
        hasPrevious = true;
        double all = usedRate + stolenRate;
        return all < MIN_TICKS_PER_NANO ? 0 : stolenRate / all;
    }
}
