package org.fulcrum.runtime.move;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxLocator;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Peers;

/** Locates mailboxes. This node knows where its own processes are, and asks other nodes about theirs. */
record MailRoutes(Peers peers, ManagedProcesses processes) implements MailboxLocator {
    @Override
    public MailboxLocation ask(String node, MailboxQuery query) throws OperatorException {
        return peers.locateMailbox(node, query);
    }

    @Override
    public Optional<String> nodeOf(int pid) {
        try {
            return Optional.of(processes.get(pid).node());
        } catch (OperatorException notManaged) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> siteNodes() {
        return peers.siteNodes();
    }
}
