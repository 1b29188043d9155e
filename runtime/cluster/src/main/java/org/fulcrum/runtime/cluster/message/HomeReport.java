package org.fulcrum.runtime.cluster.message;

import java.util.Optional;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;

/**
 * A process in the report of its home node.
 *
 * @param pid pid of the process on its home node
 * @param uid user id of the owner
 * @param user name of the owner
 * @param command command line of the process; without arguments in reports that the group carries
 * @param node node on which the process runs
 * @param residency whether the process is at home, away or moving
 * @param epoch number of the current live copy of the process; rises with each move
 * @param threads number of threads, counted at home
 * @param cpuPercent CPU use measured at home, in percent of one core
 * @param demand processors that the process would use if no other process was running, measured at home
 * @param cpuSeconds CPU time used at home and on hosts that the process has left, in seconds
 * @param residentBytes memory at home, resident or swapped out, in bytes
 * @param aliveMillis time since the start of the program, in milliseconds
 * @param moves number of moves so far
 * @param forwardedCalls number of system calls that the deputy has made for the body
 * @param homecomings number of moves home that were forced by a system call
 * @param lastHomecomingCause cause of the latest forced move home
 * @param lastMove cost of the latest move
 * @param terms conditions set by the owner and root, for example whether nodes may move the process automatically
 */
public record HomeReport(
        int pid,
        int uid,
        String user,
        String command,
        String node,
        Residency residency,
        long epoch,
        int threads,
        double cpuPercent,
        double demand,
        double cpuSeconds,
        long residentBytes,
        long aliveMillis,
        int moves,
        long forwardedCalls,
        int homecomings,
        Optional<String> lastHomecomingCause,
        Optional<MoveCost> lastMove,
        ProcessTerms terms) {
    HomeReport withCommand(String line) {
        return new HomeReport(
                pid,
                uid,
                user,
                line,
                node,
                residency,
                epoch,
                threads,
                cpuPercent,
                demand,
                cpuSeconds,
                residentBytes,
                aliveMillis,
                moves,
                forwardedCalls,
                homecomings,
                lastHomecomingCause,
                lastMove,
                terms);
    }
}
