package org.fulcrum.runtime.api;

import java.util.Optional;

/**
 * One managed process, as known when the snapshot was taken.
 *
 * @param key home node and pid
 * @param node name of the node that the process runs on now
 * @param residency where the process is, seen from its home node
 * @param epoch number of the current live copy of the process; rises with every move
 * @param user name of the owner at home; empty for a guest from another site, of which only the resource use is known
 * @param command command line, shortened to 256 characters; empty for a guest from another site
 * @param threads number of threads
 * @param cpuPercent processor time used in the latest measuring interval (about 1 s), percent of one core
 * @param demand number of processors that the process would use if it were alone on its node, mean over about 3 s
 * @param cpuSeconds processor time used so far on all nodes together, seconds
 * @param residentBytes memory on the node where the process runs, resident or swapped out, bytes
 * @param aliveMillis time since the program was started, milliseconds; negative for a guest from another site
 * @param moves number of moves since the process became a managed process
 * @param forwardedCalls number of system calls that the deputy has executed so far
 * @param calls system calls sent to the home node, measured where the process runs
 * @param homecomings number of moves home that were forced by a call that cannot be forwarded
 * @param lastHomecomingCause call or event that forced the latest of these moves
 * @param lastMove cost of the latest move
 * @param terms class of the process, and what nodes may do with the process automatically
 */
public record ProcessSnapshot(
        ProcessKey key,
        String node,
        Residency residency,
        long epoch,
        String user,
        String command,
        int threads,
        double cpuPercent,
        double demand,
        double cpuSeconds,
        long residentBytes,
        long aliveMillis,
        int moves,
        long forwardedCalls,
        CallTraffic calls,
        int homecomings,
        Optional<String> lastHomecomingCause,
        Optional<MoveCost> lastMove,
        ProcessTerms terms) {}
