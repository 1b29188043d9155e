package org.fulcrum.runtime.cluster.request;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;

/**
 * Answers the questions and orders of local users and other members. The methods run on virtual threads and may block.
 */
public interface PeerRequestHandler {
    /** Runs the preflight of a process whose home is this node, on behalf of a user. */
    Verdict explain(int pid, Optional<Destination> to, Caller caller) throws OperatorException;

    /** Moves a process whose home is this node, on behalf of a user. */
    CompletableFuture<MoveResult> move(int pid, Destination to, MoveOrder order, Caller caller)
            throws OperatorException;

    /** Cancels the move of a process whose home is this node, or of the job that begins with it. Returns the target. */
    String cancelMove(int pid, Caller caller) throws OperatorException;

    /** Changes the terms of a process whose home is this node, on behalf of a user. Returns the new terms. */
    ProcessTerms changeTerms(int pid, ProcessTerms.Change change, Caller caller) throws OperatorException;

    /** Changes the availability of this node: cordon, drain or open. Returns the new availability. */
    NodeAvailability changeAvailability(NodeAvailability.Order order, String reason, Caller caller)
            throws OperatorException;

    /** Returns which processes would leave this node if it was drained. */
    DrainPlan planDrain(Caller caller) throws OperatorException;

    /**
     * Returns whether this node would accept a process. If the request has a move number, this node also reserves the
     * place.
     */
    Reservation.Reply reserve(Reservation.Request request) throws OperatorException;

    /** Compares files of another node with this node's files. Returns one result per file, in the same order. */
    List<FileIdentity.Match> compareFiles(SiteUser user, List<FileIdentity> files) throws OperatorException;

    /** Allows a caller on another node of this site to start one job here. */
    JobTicket admitJob(JobOwner owner, Identity callerNode) throws OperatorException;

    /**
     * Returns the programs that this node has ended when a node was forbidden, or would end if it was forbidden now.
     */
    List<ProcessKey> programsEndedWith(String node);

    /** Gives samples to the planner of an MPI job. */
    RankOwnership receiveRanks(NodeRequest.ReportRanks report);

    /** Returns the MPI jobs that have one of these processes as a rank, on behalf of a user. */
    List<MpiJobStatus> explainMpiJobs(NodeRequest.ExplainMpiJobs request, Caller caller) throws OperatorException;

    /** Returns what load balancing would do next on this node. */
    LoadOutlook explainLoad(Caller caller);

    /** Returns this node's latest report, with all its processes. */
    NodeReport ownReport() throws OperatorException;

    /** Returns whether another site is attached, and so may receive this node's reports. */
    boolean isAttached(String site);

    /** Returns whether this node accepts guests of another site now. */
    boolean acceptsGuestsOf(String site);

    /** Returns where a mailbox is, as far as this node knows. */
    MailboxLocation findMailbox(MailboxQuery query) throws OperatorException;

    /**
     * Returns whether a member of another site may ask this question. This is allowed if the mailbox belongs to a
     * process whose home is at that site. It is also allowed if the sender is a process that runs at that site and
     * belongs to the user in the query.
     */
    boolean mayAskForMailbox(String site, MailboxQuery query);

    /** Returns the current state of a managed process whose home is this node; empty if there is none with this pid. */
    Optional<ProcessStatus> findProcess(int pid);

    /** Returns the command lines of the processes in this node's report, as far as a caller may see them. */
    List<ProcessCommand> commands(Caller caller);
}
