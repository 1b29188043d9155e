package org.fulcrum.runtime.slurm.allocation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmSettings;

/** Slurm's processes and cgroups on this node. Needs no answer of the controller. Thread-safe. */
public interface LocalSlurm {
    /** Returns whether Slurm's commands are installed. */
    boolean isInstalled();

    /** Returns whether this machine is a Slurm node. */
    boolean isPresent();

    /** Returns whether Slurm reboots this node, or switches it off, as soon as it is idle. */
    boolean awaitsShutdown();

    /** Updates {@link #awaitsShutdown} if it differs from a state that the controller has just given. May take 2 s. */
    void catchUpWith(SlurmNode node);

    /** Sets whether this node must stay open in Slurm despite a drain, because a job needs an allocation here again. */
    void keepOpen(String jobId, boolean isNeeded);

    /** Returns the allocation of a job, if it belongs to the job's user. */
    Optional<SlurmAllocation> allocationOf(Job job);

    /** Returns the allocation of a process that acts as a proxy or holder. */
    Optional<SlurmAllocation> allocationOf(int pid);

    /** Begins to record the steps in the allocation of a process. */
    void recordSteps(int pid);

    /** Returns the text of a batch script. */
    String script(SlurmSettings settings, String slurmId);

    /** Returns whether the cgroup of a job is frozen. */
    boolean isFrozen(Job job);

    /** Returns whether one of some processes is an {@code srun} that uses the site's Slurm. */
    boolean hasSrunOfSite(Set<Integer> pids);

    /** Returns the name of one of some processes that handles SIGTERM itself. */
    Optional<String> handlerAmong(Set<Integer> pids);

    /** Returns whether this node has RDMA adapters, which a job network would hide. */
    boolean hasRdma();

    /** Returns the memory of a job that belongs to no file. */
    long memoryBytes(Job job);

    /** Returns whether the Epilog of a job that has left is still running. */
    boolean runsEpilog();

    /**
     * Returns whether a handover has taken the processes of a job out of Slurm's reach, also if they have ended since.
     */
    boolean isDetached(Job job) throws IOException;

    /** Stops the detached processes of a job, or lets them continue. */
    void setFrozen(Job job, boolean isFrozen) throws IOException;

    /** Sends SIGTERM to the first process of a detached job, and waits up to 30 s for its end. */
    void terminate(Job job) throws IOException;

    /** Kills the detached processes of a job. */
    void killDetached(Job job) throws IOException;

    /** Kills the detached processes of a job, and removes their cgroups. */
    void removeDetached(Job job) throws IOException;

    /** Makes the status file of a moved job readable for its proxy, and returns that path. */
    Path publishStatus(Path file) throws IOException;
}
