package org.fulcrum.runtime.node.jobs;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;

/**
 * The load of a job, and the work that its loss would waste.
 *
 * @param bytes memory that no file backs
 * @param demand number of running processes, at least 1
 */
record JobSize(long bytes, long demand, double computedSeconds) {
    static JobSize of(Job job, Set<Integer> members) {
        List<ProcStat> stats =
                members.stream().flatMap(pid -> ProcStat.of(pid).stream()).toList();
        double seconds = (double) stats.stream()
                        .mapToLong(stat -> stat.cpuTicks() + stat.childTicks())
                        .sum()
                / ProcFs.TICKS_PER_SECOND;
        // The kernel does not know the time used at earlier homes, so the age of a moved job stands for that time.
        double ageSeconds = job.keeperPid() == 0 ? 0 : (System.currentTimeMillis() - job.startedMillis()) / 1000.0;
        return new JobSize(
                members.stream().mapToLong(ProcFs::privateBytes).sum(),
                Math.max(1, stats.stream().filter(ProcStat::isRunnable).count()),
                Math.max(seconds, ageSeconds));
    }

    double secondsPerByte() {
        return computedSeconds / Math.max(1, bytes);
    }
}
