package org.fulcrum.runtime.move.rules;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;

/** Sends the requests of moves to other nodes. The control plane implements this interface. */
public interface Peers {
    /**
     * Asks a node to accept a process, and waits for the answer.
     *
     * @throws OperatorException if the node is unknown, has left, or does not answer within 5 s
     */
    Reservation.Reply reserve(String node, Reservation.Request request) throws OperatorException;

    /**
     * Asks a node where a mailbox is, and waits for the answer.
     *
     * @throws OperatorException in the same cases as {@link #reserve}
     */
    MailboxLocation locateMailbox(String node, MailboxQuery query) throws OperatorException;

    /** Returns the known nodes of the local site. */
    List<String> siteNodes();

    /** Returns whether another node is known and belongs to the local site. */
    boolean isInLocalSite(String node);

    /**
     * Asks a node whether it has these files, and whether the user may read them there. The answer has one result per
     * file, in the same order.
     */
    CompletableFuture<List<FileIdentity.Match>> compareFiles(String node, SiteUser user, List<FileIdentity> files);
}
