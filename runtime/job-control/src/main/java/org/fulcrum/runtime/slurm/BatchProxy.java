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
import java.util.stream.IntStream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;

/**
 * The task of Slurm in whose control groups a job lives: the batch task of a job that can change its node
 * (native-btl/slurm/proxy.h), or the holder of a further part (holder.h).
 *
 * @param step a pattern for the name of the task's step
 */
public record BatchProxy(int pid, JobGroups job, String step) {
    private static final String OTHER_STEPS = "step_[0-9]*";
    private static final String NAME = "fulcrum-slurm";
    private static final String BATCH_STEP = "step_batch";
    private static final String AWAITED_JOB = "FULCRUM_AWAITED_JOB";
    private static final int MAX_TASK_DESCRIPTORS = 64;
    private static final int MAX_PROGRAM_BYTES = 4 << 20;

    /** Returns the batch task with this pid. */
    public static Optional<BatchProxy> of(int pid) {
        return JobGroups.of(pid).map(groups -> new BatchProxy(pid, groups, BATCH_STEP));
    }

    /** Returns the proxy or the holder of a job on a node, if it belongs to the job's user. */
    public static Optional<BatchProxy> find(String node, Job wanted) {
        String step = wanted.position() == 0 ? BATCH_STEP : OTHER_STEPS;
        return JobGroups.onNode(node).stream()
                .filter(job -> job.id().equals(wanted.slurmId()))
                .flatMap(job -> job.processes(step).stream()
                        .sorted()
                        .filter(pid -> isTask(pid, wanted.uid()))
                        .map(pid -> new BatchProxy(pid, job, step)))
                .findFirst();
    }

    /** A new child of the proxy still has the proxy's name. */
    private static boolean isTask(int pid, int uid) {
        return hasName(pid, NAME)
                && ProcFs.realId(pid, "Uid").equals(Optional.of(uid))
                && ProcFs.parent(pid).filter(parent -> hasName(parent, NAME)).isEmpty();
    }

    private static boolean hasName(int pid, String name) {
        return ProcFs.status(pid, "Name").equals(Optional.of(name));
    }

    /** Returns whether a step of the site's Slurm runs on this node, besides the holders. */
    public boolean hasRunningStep(Job running) {
        return job.runningSteps() > (running.isPart() ? 1 : 0);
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

    /** Returns whether the proxy or a holder has got the signal of {@code --signal} (native-btl/slurm/warning.h). */
    public boolean wasWarned() {
        return job.processes("step_*").stream()
                .filter(task -> hasName(task, NAME))
                .anyMatch(task -> IntStream.range(0, MAX_TASK_DESCRIPTORS)
                        .mapToObj(fd -> FileCalls.link(SystemCalls.RUNTIME, "/proc/" + task + "/fd/" + fd))
                        .anyMatch(target -> target.startsWith("/memfd:fulcrum-warned")));
    }

    /** Returns whether the job has other pids or user ids than the node. {@code nodePid} has those of the node. */
    public boolean hasOwnIds(int nodePid) {
        try {
            return !FileStatus.isSameFile("ns/pid", pid, nodePid) || !FileStatus.isSameFile("ns/user", pid, nodePid);
        } catch (IOException ended) {
            return false;
        }
    }

    /** Returns a variable that Slurm has given the job, or the empty text. */
    public String variable(String name) {
        return ProcFs.environment(pid).getOrDefault(name, "");
    }

    /** Returns the other processes of the step, without slurmstepd and the srun of the holders. */
    public Set<Integer> followers() {
        Set<Integer> processes = new HashSet<>(job.processes(step));
        processes.removeAll(ProcFs.withAncestors(pid));
        processes.remove(pid);
        for (int child : ProcFs.children(pid)) {
            if (hasName(child, "srun")) {
                processes.remove(child);
                processes.removeAll(ProcFs.children(child));
            }
        }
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
