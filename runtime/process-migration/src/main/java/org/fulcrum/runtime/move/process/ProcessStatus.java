package org.fulcrum.runtime.move.process;

import java.util.Optional;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;

/**
 * The state of a managed process whose home is this node.
 *
 * @param key name of this node and pid of the process
 * @param uid user id of the owner
 * @param node node on which the process runs now
 * @param residency whether the process is at home, away, moving or lost
 * @param epoch number of the live copy; each completed move adds 1
 * @param moves number of completed moves
 * @param forwardedCalls number of system calls that the deputy has executed
 * @param homecomings number of moves home that the program needed, for example for a call that cannot be forwarded
 * @param lastHomecomingCause cause of the latest of these moves home
 * @param lastMove cost of the latest move
 * @param terms class of the process, and whether nodes may move the process automatically
 * @param command command line of the process when it last left home; empty if the process has never left
 */
public record ProcessStatus(
        ProcessKey key,
        int uid,
        String node,
        Residency residency,
        long epoch,
        int moves,
        long forwardedCalls,
        int homecomings,
        Optional<String> lastHomecomingCause,
        Optional<MoveCost> lastMove,
        ProcessTerms terms,
        String command) {}
