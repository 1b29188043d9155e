package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;

/** The batch task of a job that can change its node (native-btl/slurm/proxy.h). */
public record BatchProxy(int pid, JobGroups job) {
    private static final String BATCH_STEP = "step_batch";

    /** Returns the proxy of a Slurm job on a node, if it belongs to the given user. */
    public static Optional<BatchProxy> find(String node, String slurmId, int uid) {
        return JobGroups.onNode(node).stream()
                .filter(job -> job.id().equals(slurmId))
                .flatMap(job -> job.processes(BATCH_STEP).stream()
                        .filter(pid -> ProcFs.status(pid, "Name").equals(Optional.of("fulcrum-slurm"))
                                && ProcFs.realId(pid, "Uid").equals(Optional.of(uid)))
                        .map(pid -> new BatchProxy(pid, job)))
                .findFirst();
    }

    /**
     * Returns the name of the reservation that makes a proxy wait for a job of Fulcrum, instead of starting its script.
     */
    public static String reservationOf(String jobId) {
        return "fulcrum-" + jobId;
    }

    /** Returns whether the proxy waits for this job of Fulcrum. */
    public boolean awaits(String jobId) {
        return variable("SLURM_JOB_RESERVATION").equals(reservationOf(jobId));
    }

    /** Returns a variable that Slurm has given the job, or the empty text. */
    public String variable(String name) {
        return ProcFs.environment(pid).getOrDefault(name, "");
    }

    /** Returns the other processes of the batch step, without slurmstepd. */
    public Set<Integer> followers() {
        Set<Integer> processes = new HashSet<>(job.processes(BATCH_STEP));
        processes.removeAll(ProcFs.withAncestors(pid));
        processes.remove(pid);
        return processes;
    }

    /** Gives a process the control groups of the proxy, and so its limits, accounting and end. */
    public void admit(int process) throws IOException {
        List<Path> groups = JobGroups.groupsOf(pid).stream()
                .filter(group -> job.directories().stream().anyMatch(group::startsWith))
                .toList();
        if (groups.isEmpty()) {
            throw new IOException("the allocation of Slurm job " + job.id() + " has ended");
        }
        JobGroups.move(process, groups);
    }

    /** Binds all threads of a process to the processors of the proxy. */
    public void shareProcessors(int process) {
        Scheduling.confine(process, BitSet.valueOf(Scheduling.processorsOf(pid)));
    }
}
