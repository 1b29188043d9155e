package org.fulcrum.runtime.move.steps;

/** The combinations of a source and a target. */
public enum MoveKind {
    /** From the process at home to a new body. */
    DEPARTURE,
    /** From a body to a new body on another host. */
    ONWARD,
    /** From a body to the deputy. */
    HOMECOMING
}
