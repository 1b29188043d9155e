package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.wire.StreamServer;

/**
 * Objects that every move uses on the home node.
 *
 * @param journal records how to recover the process after a crash of the runtime
 * @param faults points at which tests can make something fail
 * @param mailboxes mailboxes on this node
 * @param hashes identifies the files that programs map
 * @param server stream port of this node
 * @param promises memory of this node that is promised to moves
 */
public record MoveContext(
        Journal journal,
        FaultPoints faults,
        Mailboxes mailboxes,
        FileHashes hashes,
        StreamServer server,
        MemoryPromises promises) {}
