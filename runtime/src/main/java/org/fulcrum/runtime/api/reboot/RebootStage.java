package org.fulcrum.runtime.api.reboot;

/** The stages of a node in a rolling reboot, in their usual order. */
public enum RebootStage {
    /** The node has not had its turn. */
    WAITING,
    /** The node gets the order to drain. */
    CLOSING,
    /** Jobs are leaving. */
    EMPTYING,
    /**
     * A job cannot leave. The node stays open while other nodes can reboot. Then it closes, and waits for the job's
     * end.
     */
    BLOCKED,
    /** The machine reboots. */
    REBOOTING,
    /** The node is back, and checks its health. */
    CHECKING,
    /** The node is healthy, and gets its former availability. */
    OPENING,
    /** The node was rebooted, and has its former availability. */
    DONE,
    /** The reboot has stopped, or another node goes first. The node gets its former availability. */
    REOPENING,
    /** The node was not rebooted, because the reboot has stopped. */
    SKIPPED,
    /** The node stays closed. */
    FAILED;

    /** Returns whether nothing more happens to the node. */
    public boolean isFinal() {
        return this == DONE || this == SKIPPED || this == FAILED;
    }
}
