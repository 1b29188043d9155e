package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * The jobs of this node and of the checkpoint directory, as the handover of Slurm jobs sees them. Implementations are
 * thread-safe.
 */
public interface LocalJobs {
    /** The present state of a job. */
    enum Fate {
        RUNS_HERE,
        /** The job has left for the checkpoint directory. It may have resumed on another node since. */
        IS_STORED,
        HAS_LEFT,
        HAS_ENDED
    }

    /** Returns what has become of a job that has had its home on this node. */
    Fate fateOf(Job job);

    /** Returns the processes that a job has now. */
    Set<Integer> members(Job job);

    /** Returns the living jobs whose home is this node. */
    List<Job> runningJobs();

    /** Returns the moves in progress between this node and the checkpoint directory. */
    List<Activity> transfers();

    /** Returns whether a drain of the jobs is ordered. */
    boolean areLeaving();

    /** Returns whether this node has a checkpoint directory. */
    boolean canStore();

    /** Returns the jobs in the checkpoint directory. */
    List<Job> storedJobs() throws OperatorException;

    /** Returns the directories of one job in the checkpoint directory, or all of them if the id is empty. */
    List<StoreEntry> storeEntries(String jobId) throws OperatorException;

    /** Returns the node that answers that a job lives there. */
    Optional<String> livingHome(String jobId);

    /** Stores a job without the order of a person, and records the event. */
    MoveResult hibernate(Job job, MoveCause cause, String reason) throws OperatorException;

    /** Lets a stored job continue on this node, and records the event. */
    MoveResult resumeHere(String jobId, boolean acceptsChangedFiles) throws OperatorException;

    /** Ends a stored job as if SIGTERM had killed it. */
    void endStored(String jobId) throws OperatorException;

    /** Returns the scratch directories of this node, each with the private version of a job that has moved here. */
    Map<String, String> privateDirectories(Job job);

    /** Removes a directory with the rights of a job's user. */
    void removeTree(Job job, String path);

    /**
     * Tells the home of a Slurm job that Slurm preempts the job, or has requeued it. The node has its name in Slurm.
     * Does not wait.
     */
    void reportPreemption(String node, String slurmId);

    /** Returns whether this node is the one of its site that searches for preempted jobs. */
    boolean isFirstNode();

    /** Returns the nodes of an allocation by their names in Fulcrum. Throws if one of them is not present. */
    List<String> nodesOf(SlurmJob job) throws IOException;

    /** Sends an order to the home of a job's first part, and waits for its result. */
    MoveResult askLeader(JobRequest.HandOver order) throws OperatorException;

    /** Sends an order to some nodes at the same time, and waits for all results. */
    MoveResult askAll(List<String> nodes, JobRequest.StoreParts order) throws OperatorException;
}
