package org.fulcrum.runtime.move.steps;

/** Points in a move, as the home node sees the move, at which tests can make something fail ({@link FaultPoints}). */
public enum FaultPoint {
    /** Leaving home: the home node has connected to the host and has read its clocks; the host has no body yet. */
    DEPART_CONNECTED,
    /** Leaving home: the host has created an empty body; the program still runs. */
    DEPART_PREPARED,
    /** Leaving home: all threads are frozen, and the journal has their state. */
    DEPART_FROZEN,
    /**
     * Leaving home: the program's state has been read; memory of the runtime (the scratch region) is mapped into the
     * program.
     */
    DEPART_CAPTURED,
    /** Leaving home: the host has received the pages. */
    DEPART_SENT,
    /** Leaving home: the host is ready to run the body. */
    DEPART_READY,
    /** Leaving home: the body runs; the home node has not committed the move. */
    DEPART_RUNNING,
    /** Leaving home: the original process has the sockets and the extra thread of a deputy; no commit yet. */
    DEPART_RESERVED,
    /** Leaving home: the move is committed; the original process is not a deputy yet. */
    DEPART_COMMITTED,
    /** Leaving home: the original process is now a deputy; it has not executed a call of the body yet. */
    DEPART_PARKED,
    /** From host to host: the next host has created an empty body. */
    ONWARD_PREPARED,
    /** From host to host: the body is frozen; the home node has its image. */
    ONWARD_STOPPED,
    /** From host to host: the next host has received the pages. */
    ONWARD_SENT,
    /** From host to host: the next host is ready to run the new body. */
    ONWARD_READY,
    /** From host to host: the new body runs; the home node has not committed the move. */
    ONWARD_RUNNING,
    /** From host to host: the move is committed; the old body still exists. */
    ONWARD_COMMITTED,
    /** Coming home: the body is frozen; the home node has its image. */
    RETURN_STOPPED,
    /** Coming home: the runtime has stopped the deputy's threads. */
    RETURN_IN_HAND,
    /** Coming home: the home node has received the program's memory. */
    RETURN_RECEIVED,
    /** Coming home: the mappings have their final protections and files; the home node has not committed the move. */
    RETURN_REBUILT,
    /** Coming home: the program runs at home; the body still exists on the host. */
    RETURN_COMMITTED
}
