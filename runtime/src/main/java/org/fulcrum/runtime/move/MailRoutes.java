package org.fulcrum.runtime.move;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxLocator;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Peers;

/** Locates mailboxes. This node knows where its own processes are, and asks other nodes about theirs. */
record MailRoutes(Peers peers, ManagedProcesses processes) implements MailboxLocator {
    @Override
    public MailboxLocation ask(String node, MailboxQuery query) throws OperatorException {
        return peers.locateMailbox(node, query);
    }

    @Override
    public MailboxLocation locateFromHome(MailboxQuery query) {
        boolean lives = ProcFs.startTime(query.receiver().pid())
                .filter(ticks -> ticks == query.receiver().start())
                .isPresent();
        if (!lives) {
            return MailboxLocation.of(MailboxLocation.Code.ENDED);
        }
        try {
            ManagedProcess process = processes.get(query.receiver().pid());
            if (process.away() != null) {
                return MailboxLocation.elsewhere(process.node());
            }
        } catch (OperatorException notManaged) {
            return MailboxLocation.of(MailboxLocation.Code.UNKNOWN); // the process may soon be managed again
        }
        return MailboxLocation.of(MailboxLocation.Code.UNKNOWN);
    }
}
