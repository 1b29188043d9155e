package org.fulcrum.runtime.job.family;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Set;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Chooses the pid from which a moved job continues to count. Programs make unique names from host name and pid, but
 * each job has its own PID namespace. So the jobs of a node must count far from each other, and far from the node.
 * Thread-safe.
 */
public final class NextPids {
    /** Steps of this part of a circle never come close to recent steps. */
    private static final double GOLDEN_RATIO = 0.618_033_988_75;

    /** The kernel continues above this pid when it has reached pid_max. */
    private static final int MIN_PID = 300;

    private static final int FREE_IDS = 1_024;
    private static final int MAX_ATTEMPTS = 16;

    /** A new runtime cannot see where the jobs of its predecessor count, so its first step is random. */
    private static final NextPids OF_NODE = new NextPids(new SecureRandom().nextDouble());

    private double position;

    NextPids(double position) {
        this.position = position;
    }

    /**
     * Returns the value of ns_last_pid for the next job that arrives at this node. The following ids are free if
     * possible, because FUSE servers create threads before the job has its own.
     */
    public static int forNewJob(Set<Integer> usedIds) {
        for (int attempt = 1; ; attempt++) {
            int last = OF_NODE.next(kernelNumber("ns_last_pid"), kernelNumber("pid_max"));
            if (attempt == MAX_ATTEMPTS || usedIds.stream().noneMatch(id -> id > last && id <= last + FREE_IDS)) {
                return last;
            }
        }
    }

    private static int kernelNumber(String name) {
        return Integer.parseInt(
                KernelFiles.read(Path.of("/proc/sys/kernel", name)).strip());
    }

    /** Returns a pid that is at least a sixteenth of all pids away from the node's last pid. */
    synchronized int next(int lastOfNode, int pidMax) {
        int count = pidMax - MIN_PID;
        int pid;
        int distance;
        do {
            position = (position + GOLDEN_RATIO) % 1;
            pid = MIN_PID + (int) (position * count);
            distance = Math.abs(pid - lastOfNode);
        } while (Math.min(distance, count - distance) < count / 16);
        return pid;
    }
}
