package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.List;

/**
 * The death of a node, and the programs that were lost with the node. A loss stays in snapshots until somebody
 * dismisses it, also if the node has come back.
 *
 * @param node name of the node
 * @param site name of the node's site
 * @param since time of the node's last news
 * @param back whether the node runs again
 * @param programs lost programs: those that ran on the node, and those whose home was the node
 */
public record NodeLoss(String node, String site, Instant since, boolean back, List<Program> programs) {

    /**
     * A lost program.
     *
     * @param key home node and pid
     * @param user name of the owner; empty if unknown
     * @param command command line; empty if unknown
     */
    public record Program(ProcessKey key, String user, String command) {}

    /** Copies the list. */
    public NodeLoss {
        programs = List.copyOf(programs);
    }
}
