package org.fulcrum.runtime.slurm.allocation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.BatchProxy;

/**
 * The share of a Slurm job on this node, as its proxy or holder shows it. Asks no controller, unless stated.
 * Thread-safe.
 */
public interface SlurmAllocation {
    /** Returns the allocation of a task on this machine. */
    static SlurmAllocation of(BatchProxy task) {
        return new ProxyAllocation(task);
    }

    /** Returns the id of the Slurm job. */
    String slurmId();

    /** Returns a variable that Slurm has given the job, or the empty text. */
    String variable(String name);

    /** Returns whether the proxy waits for this job of Fulcrum, instead of starting its script. */
    boolean awaits(String jobId);

    /**
     * Returns whether the proxy claims an earlier allocation. A user can set this variable, so it must grant nothing.
     */
    default boolean followsRequeue() {
        return !variable("SLURM_RESTART_COUNT").isEmpty();
    }

    /** Returns whether the job's standard error is another file than its standard output. */
    boolean hasSeparateErrors();

    /** Returns the path of the job's standard error; empty if it has none. */
    String errorFile();

    /** Returns whether the proxy waits for the requeue if its script is stored. */
    boolean survivesStoring();

    /** Returns whether this allocation has got the signal of {@code sbatch --signal}. */
    boolean wasWarned();

    /** Returns whether the site has given the job a PID namespace or a user namespace. */
    boolean hasOwnIds();

    /** Returns whether Slurm has frozen the job. */
    boolean isSuspended();

    /** Returns whether the site has given the job directories that a requeue removes. */
    boolean hasPrivateDirectories();

    /** Returns whether a step of the site's Slurm runs here, besides the holders. */
    boolean hasRunningStep(Job job);

    /** Returns when a step has last begun or ended, in seconds since 1970; 0 if none is recorded. */
    long lastStepSeconds();

    /** Returns a process of the allocation that is no member of its job. */
    Optional<Integer> strayProcess(Supplier<Set<Integer>> members);

    /** Returns a warning if a thread uses only some of the job's CPUs. */
    List<String> bindingWarnings();

    /** Returns the outputs that all tasks of an array write. May ask the controller. */
    Set<String> sharedOutputs() throws IOException;

    /** Takes the processes of a job out of Slurm's reach. */
    void detach(Job job) throws IOException;

    /** Kills the proxy. Its job must have left, or be detached. */
    void end();

    /** Puts detached processes into this allocation. With {@code isNew}, they also get its CPUs. */
    void attach(Job job, boolean isNew) throws IOException;
}
