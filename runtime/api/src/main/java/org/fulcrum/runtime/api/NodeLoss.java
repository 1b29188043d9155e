package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.job.JobName;

/**
 * A node that does not respond or has died, and the programs that depend on the node. A loss with lost programs stays
 * in snapshots until somebody dismisses it, also if the node has come back.
 *
 * @param node name of the node
 * @param site name of the node's site
 * @param since time of the node's last news
 * @param back whether the node runs again
 * @param programs lost programs: those that ran on the node, and those whose home was the node
 * @param silent whether the node has only been silent; false if it is known to have died, or a timeout has expired
 * @param unreachable programs that depend on the node, and may still run
 */
public record NodeLoss(
        String node,
        String site,
        Instant since,
        boolean back,
        List<Program> programs,
        boolean silent,
        List<Program> unreachable) {
    /** Max number of programs that a loss records as unreachable or presumed lost, and as certainly lost. */
    public static final int MAX_PROGRAMS = 512;

    /**
     * A lost or unreachable program.
     *
     * @param key home node and pid
     * @param user name of the owner; empty if unknown
     * @param command command line; empty if unknown
     * @param job the job of the program; empty if it has none
     */
    public record Program(ProcessKey key, String user, String command, Optional<JobName> job) {

        /** Creates a program without a job. */
        public Program(ProcessKey key, String user, String command) {
            this(key, user, command, Optional.empty());
        }
    }

    /** Copies the lists. */
    public NodeLoss {
        programs = List.copyOf(programs);
        unreachable = List.copyOf(unreachable);
    }

    /** Creates the death of a node without unreachable programs. */
    public NodeLoss(String node, String site, Instant since, boolean back, List<Program> programs) {
        this(node, site, since, back, programs, false, List.of());
    }

    /** Returns whether the node is silent now, but not known to be dead. */
    public boolean isNotResponding() {
        return silent && !back;
    }

    /** Returns whether programs of the node that this loss does not list may still run. */
    boolean mayOmitRunningPrograms() {
        return !back && (silent || programs.size() + unreachable.size() >= MAX_PROGRAMS);
    }

    /** Returns the state of a node that is not back, for people: "not responding" or "dead". */
    public String word() {
        return silent ? "not responding" : "dead";
    }
}
