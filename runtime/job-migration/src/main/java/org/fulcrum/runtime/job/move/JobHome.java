package org.fulcrum.runtime.job.move;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/** The node, as moves of jobs see it. Implementations are thread-safe. */
public interface JobHome {
    /** Returns the processes that a job has right now, including zombies, orphans and deputies. */
    Set<Integer> members(Job job);

    /** Returns whether a process, which may be a deputy, is a rank of MPI. */
    boolean isRank(int pid);

    /** Returns the living jobs whose home is this node. */
    List<Job> runningJobs();

    /** Returns the stream port of a node of the local site, which may be this node. Empty if the node is absent. */
    Optional<InetSocketAddress> streamPort(String node);

    /** Returns the release of a node; empty if the node is absent. */
    Optional<NodeRelease> releaseOf(String node);

    /** Returns the present or last home of a job, as far as the nodes that answer know. May wait for them. */
    Optional<String> locate(String jobId);

    /** Returns why this node does not accept a job: its availability, {@code run.accept}, or the job's user. */
    Optional<String> refusal(Job job);

    /** Returns the batch system of a job, for one move. */
    BatchSystem batchSystemOf(Job job);

    /** Returns the checkpoint directory, if this node has one. */
    Optional<JobStore> store();

    /** Returns whether the checkpoint directory had a job at most some seconds ago. Does not wait. */
    boolean isStored(String jobId);

    /** Returns the other nodes of the site that move jobs with this node, and have sent news just now. */
    List<String> otherNodes();

    /** Returns the directories of which a job gets private versions, unless both nodes share them. */
    List<String> scratchDirectories();

    /** Returns the servers whose connections the site allows to reset. */
    PeerList resetPeers();

    /** Returns the commands on this node that wait for the move of a job. */
    WaitingCommands waitingCommands();

    /** Returns whether a drain of this node is ordered, so that the machine may shut down at any time. */
    boolean isDrained();

    /** Returns how a job has ended on this node; empty if it has not. True means that the job was lost. */
    Optional<Boolean> endOf(String jobId);

    /** Writes the image of a further part for a checkpoint that the node of the first part leads. */
    MoveResult joinCheckpoint(Job part, CheckpointPeers peers);

    /** Gives a further part its guard. With {@code isLate}, the part's programs may have started. */
    MoveResult guardPart(Job part, Protection wanted, boolean isLate);

    /** Records a part that has started on this node, and marks its processes. */
    void started(Job part);

    /** Records that a job on this node is lost with another of its parts. */
    void lose(Job part);

    /**
     * Returns the ticket with which a caller on a node starts the first part of a job in the namespaces of a process.
     */
    JobTicket expectPart(JobOwner owner, String callerNode, int caretakerPid);

    /** Records the copy that a move freezes or builds on this node; empty when the move has ended. Does not wait. */
    void setCopy(String jobId, Optional<Job> copy);

    /** Records that a job now runs on this node. A restarted runtime may repeat the call. The job may have ended. */
    void arrived(Job job);

    /** Records that a job has a new home, before its processes on this node end. The call may be repeated. */
    void left(Job job, String newHome);

    /** Returns a stored job with the name that its user has here, if its last home has not learned the name. */
    Job withUserName(Job stored);
}
