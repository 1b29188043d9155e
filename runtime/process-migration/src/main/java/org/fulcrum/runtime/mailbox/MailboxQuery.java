package org.fulcrum.runtime.mailbox;

import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.security.Identity;

/**
 * The question where a mailbox is.
 *
 * @param sender address of the process that wants to send to the mailbox
 * @param receiver address of the owner of the mailbox
 * @param site site of the sender's home node
 * @param uid user id of the sender, which can use only mailboxes of the same site and user
 * @param senderNode node on which the sender runs; only this node can use the ticket in the answer
 */
public record MailboxQuery(Address sender, Address receiver, String site, int uid, Identity senderNode) {}
