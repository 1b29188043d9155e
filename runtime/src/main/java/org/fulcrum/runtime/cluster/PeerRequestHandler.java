package org.fulcrum.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.JobOwner;
import org.fulcrum.runtime.job.JobTicket;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;

/** Answers the questions and orders of other members. The methods run on virtual threads and may block. */
public interface PeerRequestHandler {
    /** Runs the preflight of a process whose home is this node, on behalf of a user. */
    Verdict explain(int pid, Optional<Destination> to, int uid) throws OperatorException;

    /** Moves a process whose home is this node, on behalf of a user. */
    CompletableFuture<MoveResult> move(int pid, Destination to, MoveOrder order, int uid) throws OperatorException;

    /** Changes the terms of a process whose home is this node, on behalf of a user. Returns the new terms. */
    ProcessTerms changeTerms(int pid, ProcessTerms.Change change, int uid) throws OperatorException;

    /**
     * Changes the availability of this node: cordon, drain or open. Only root may do this. Returns the new
     * availability.
     *
     * @param by user and node that ask, for display
     */
    NodeAvailability changeAvailability(NodeAvailability.Order order, String reason, String by, int uid)
            throws OperatorException;

    /** Returns which processes would leave this node if it was drained. Only root may ask. */
    DrainPlan planDrain(int uid) throws OperatorException;

    /**
     * Returns whether this node would accept a process. If the request has a move number, this node also reserves the
     * place.
     */
    Reservation.Reply reserve(Reservation.Request request) throws OperatorException;

    /** Compares files of another node with this node's files. Returns one result per file, in the same order. */
    List<FileIdentity.Match> compareFiles(SiteUser user, List<FileIdentity> files) throws OperatorException;

    /** Allows a caller on another node of this site to start one job here. */
    JobTicket admitJob(JobOwner owner) throws OperatorException;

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

    /** Returns the node on which a process of this home node runs; empty if there is no such process. */
    Optional<String> hostOf(int pid);

    /** Returns an implementation that refuses everything, for an observer: a member that runs no processes. */
    static PeerRequestHandler forObserver(String name) {
        return new RefusingRequestHandler("observer", name + " is a console: it runs no processes and accepts none");
    }

    /** Returns an implementation that refuses everything, for a node that is still starting. */
    static PeerRequestHandler forStartingNode(String name) {
        return new RefusingRequestHandler("starting", "node " + name + " is starting; try again in a second");
    }
}
