package org.fulcrum.runtime.mailbox;

import org.fulcrum.postal.mailbox.Address;

/**
 * The question where a mailbox is.
 *
 * @param sender address of the process that wants to send to the mailbox
 * @param receiver address of the owner of the mailbox
 * @param site site of the sender's home node
 * @param uid user id of the sender, which can use only mailboxes of the same site and user
 */
public record MailboxQuery(Address sender, Address receiver, String site, int uid) {}
