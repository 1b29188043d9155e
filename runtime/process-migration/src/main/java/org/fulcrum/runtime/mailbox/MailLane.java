package org.fulcrum.runtime.mailbox;

import java.util.Locale;
import org.fulcrum.postal.mailbox.Address;

/**
 * The path that messages from one process to another take at the moment.
 *
 * @param from address of the sender
 * @param to address of the receiver
 * @param kind kind of path
 */
public record MailLane(Address from, Address to, Kind kind) {
    /** Kinds of paths (postal/README.md, "Mailboxes"). */
    public enum Kind {
        /** Both processes are on this node. The sender writes directly into the receiver's mailbox. */
        MEMORY,
        /** The processes are on two nodes, and use a direct connection between them. */
        EXPRESS,
        /** The processes are on two nodes, and the runtimes of these nodes carry the messages. */
        CARRIER;

        /** Returns the name of this kind in lower case, for people and scripts. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
