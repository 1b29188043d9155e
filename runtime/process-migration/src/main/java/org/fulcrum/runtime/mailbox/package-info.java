/**
 * Manages the mailboxes on this node (postal/README.md, "Mailboxes"). Keeps their files up to date when owners arrive,
 * leave or end, and carries messages to and from other nodes.
 */
@NullMarked
package org.fulcrum.runtime.mailbox;

import org.jspecify.annotations.NullMarked;
