package org.fulcrum.runtime.core.balance;

import java.util.List;

/**
 * The plan of a drain: which processes move to which nodes, which stay, and how long the drain takes. The plan is made
 * before any process moves, and can be made again at any time.
 *
 * @param node the node to be emptied
 * @param steps the moves, in this order
 * @param staying the processes that cannot leave
 * @param bytes total memory to transfer, in bytes
 * @param seconds expected duration of the drain, in seconds
 */
public record DrainSteps(String node, List<Decision> steps, List<StayingProcess> staying, long bytes, double seconds) {
    /** Copies the lists. */
    public DrainSteps {
        steps = List.copyOf(steps);
        staying = List.copyOf(staying);
    }

    /**
     * A process that does not leave.
     *
     * @param process id of the process
     * @param why the reason, as text for people
     */
    public record StayingProcess(String process, String why) {}
}
