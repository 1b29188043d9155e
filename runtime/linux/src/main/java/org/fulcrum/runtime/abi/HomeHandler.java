package org.fulcrum.runtime.abi;

/** A feature of the home node that handles some forwarded calls. The syscall table lists the calls of each handler. */
public enum HomeHandler {
    /** Ends a mirror or the deputy. */
    EXIT,
    /** Refuses the call of a thread that has no mirror. */
    THREADS,
    /** Hides the runtime's descriptors in the deputy. */
    HIDING,
    /** Follows the signals that signalfds read. */
    SIGNALFD,
    /** Drops the runtime's copies and watches of descriptors that change. */
    DESCRIPTORS,
    /** Closes a range of descriptors, except those of the runtime. */
    CLOSE_RANGE,
    /** Leaves all writes to the mirrors once the program limits the size of its files. */
    FILE_SIZE,
    /** Follows which open files no other process has. */
    OFFSETS,
    /** Completes a call that the host has sent before, without executing it twice. */
    REPEATS,
    /** Executes a poll that does not wait. */
    POLLS,
    /** Executes a read, write or seek that does not wait, and declines transfers of special files. */
    TRANSFERS
}
