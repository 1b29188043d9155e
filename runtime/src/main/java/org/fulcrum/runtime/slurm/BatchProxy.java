package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;

/** The batch task of a job that can change its node (native-btl/slurm/proxy.h). */
public record BatchProxy(int pid, JobGroups job) {
    private static final String BATCH_STEP = "step_batch";
    private static final String AWAITED_JOB = "FULCRUM_AWAITED_JOB";
    private static final int MAX_PROGRAM_BYTES = 4 << 20;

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
     * Returns the name of a job's reservation. A proxy that starts in it knows without a question that the job has
     * moved.
     */
    public static String reservationOf(String jobId) {
        return "fulcrum-" + jobId;
    }

    /** Returns whether the proxy waits for this job of Fulcrum, instead of starting its script. */
    public boolean awaits(String jobId) {
        return variable("SLURM_JOB_RESERVATION").equals(reservationOf(jobId))
                || variable(AWAITED_JOB).equals(jobId);
    }

    /**
     * Returns whether the site has given the job mounts of its own, such as a private /tmp. The user namespace must be
     * the node's, because only root can have created the mounts then.
     *
     * @param nodePid a process with the namespaces of the node
     */
    public boolean hasOwnMounts(int nodePid) {
        try {
            return FileStatus.isSameFile("ns/user", pid, nodePid) && !FileStatus.isSameFile("ns/mnt", pid, nodePid);
        } catch (IOException ended) {
            return false;
        }
    }

    /**
     * Returns whether the proxy waits for the requeue if its script is stored. A proxy of release 0.2 would end the
     * job.
     */
    public boolean survivesStoring() {
        try (InputStream program = Files.newInputStream(Path.of("/proc/" + pid, "exe"))) {
            return new String(program.readNBytes(MAX_PROGRAM_BYTES), StandardCharsets.ISO_8859_1).contains(AWAITED_JOB);
        } catch (IOException ended) {
            return false;
        }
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
