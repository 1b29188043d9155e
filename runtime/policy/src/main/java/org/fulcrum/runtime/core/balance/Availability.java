package org.fulcrum.runtime.core.balance;

/** Whether a node accepts processes. */
public enum Availability {
    /** The node accepts processes. */
    OPEN,
    /** The node accepts no new processes; its current processes stay. */
    CORDONED,
    /** The node accepts no new processes; its current processes leave. */
    DRAINING
}
