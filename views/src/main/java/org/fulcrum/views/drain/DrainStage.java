package org.fulcrum.views.drain;

import org.fulcrum.runtime.api.NodeAvailability;

/** The content of the drain pane for a node. */
public enum DrainStage {
    /** The user wants to cordon the node, so that it takes no more processes. The pane asks for a reason. */
    CORDONING,
    /** The user wants to drain the node. The pane shows the drain plan and asks for a reason. */
    PLANNING,
    /** The node takes no more processes. Its current processes stay. */
    CORDONED,
    /** The node is being drained: its processes are leaving. */
    DRAINING,
    /** The drain is complete: no process runs on the node. */
    DRAINED,
    /** The node does not respond or has died, so it accepts no orders. */
    DOWN,
    /** The node is not in the cluster now. */
    ABSENT;

    /**
     * Returns the stage for a node in the given state.
     *
     * @param toDrain true if the user wants to drain the node, false if the user only wants to cordon it
     */
    static DrainStage of(NodeAvailability.State state, boolean toDrain) {
        return switch (state) {
            case OPEN -> toDrain ? PLANNING : CORDONING;
            case CORDONED -> toDrain ? PLANNING : CORDONED;
            case DRAINING -> DRAINING;
            case DRAINED -> DRAINED;
        };
    }

    /** Returns whether the pane asks for a reason in this stage. */
    boolean asksForReason() {
        return this == CORDONING || this == PLANNING;
    }
}
