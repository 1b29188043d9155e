package org.fulcrum.runtime.mailbox;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;

/** Finds mailboxes that are not on this node. */
public interface MailboxLocator {
    /**
     * Asks another node where a mailbox is, and waits for the answer.
     *
     * @throws OperatorException if the node is unknown, has left, or does not answer
     */
    MailboxLocation ask(String node, MailboxQuery query) throws OperatorException;

    /** Returns where a process of this node runs; empty if the process is not managed. */
    Optional<String> nodeOf(int pid);

    /** Returns the nodes of the local site. */
    List<String> siteNodes();
}
