package org.fulcrum.runtime.lifecycle.ports;

/** The place of one part of a job. */
public enum PartPlace {
    /** The part runs on a node, or has ended there. */
    NODE,
    STORAGE,
    /** A migration, hibernation or resume has not ended, or is in doubt. */
    MOVING,
    /** No node that answers has the part. */
    UNKNOWN
}
