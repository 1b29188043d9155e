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
     * A job cannot leave. The node stays open while other nodes can reboot. Then it closes, unless Slurm can reserve it
     * from the job's end.
     */
    BLOCKED,
    /** The machine reboots. */
    REBOOTING,
    /** The node is back, and checks its health. */
    CHECKING,
    /** The node is healthy, gets its former availability, and waits until its stored jobs run again. */
    OPENING,
    /** The node was rebooted, and has its former availability. */
    DONE,
    /** The reboot has stopped, or another node goes first. The node gets its former availability. */
    REOPENING,
    /** The node was not rebooted, because the reboot has stopped. */
    SKIPPED,
    /** The node stays closed, or is dead, or one of its jobs has not resumed. */
    FAILED;

    /** Returns whether nothing more happens to the node. */
    public boolean isFinal() {
        return this == DONE || this == SKIPPED || this == FAILED;
    }
}
