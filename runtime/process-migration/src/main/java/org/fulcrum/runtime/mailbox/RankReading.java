package org.fulcrum.runtime.mailbox;

import org.fulcrum.postal.mailbox.RankCounters;
import org.fulcrum.runtime.api.ProcessKey;

/**
 * The counters of an MPI rank that runs on this node.
 *
 * @param process the process that the name of the mailbox claims
 * @param uid the user who owns the mailbox, as the home node of that user knows the id
 */
public record RankReading(ProcessKey process, int uid, RankCounters counters) {}
