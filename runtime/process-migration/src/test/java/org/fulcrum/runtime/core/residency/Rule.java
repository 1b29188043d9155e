package org.fulcrum.runtime.core.residency;

/** Rules of the protocol. The model can omit each rule to show that the protocol then fails. */
enum Rule {
    /** Home commits a move only after the host has reported that the body runs. */
    COMMIT_AFTER_RUNNING,
    /** Home executes the calls of a body only after the commit. */
    CALLS_AFTER_COMMIT,
    /** Home releases the body on the former host only after the commit. */
    RELEASE_AFTER_COMMIT,
    /** If two runtimes of the home node ask for a body, the one that asked later gets it. */
    LATEST_LINE_COUNTS,
    /** Orders from a replaced runtime of the home node are ignored. */
    OLD_LINES_ARE_IGNORED,
    /** A host executes orders in the sequence in which they arrived. */
    ORDERS_RUN_IN_SEQUENCE,
    /** An answer is valid only for the order that it answers. */
    ANSWERS_ARE_NUMBERED,
    /** Messages from a host are stored while its body moves. */
    MESSAGES_ARE_STORED,
    /** Results of calls still exist after the runtime that requested them has died. */
    RESULTS_ARE_STORED
}
