package org.fulcrum.runtime.abi;

/** A feature of the host that handles some system calls. The syscall table lists the calls of each handler. */
public enum HostHandler {
    /** Adds up the program's resource usage on all nodes. */
    USAGE,
    /** Answers polls that would find nothing at home. */
    POLLS,
    /** Opens mailboxes and connections on the host. */
    MAIL,
    /** Runs the timers that signal one thread. */
    TIMERS,
    /** Serves the descriptors of shared memory that has moved with the program. */
    MEMORY,
    /** Answers reads from the bytes that the home node has read ahead. */
    READ_AHEAD,
    /** Sends the program's signals to itself, and takes pending signals into account. */
    SIGNALS,
    /** Reads and changes the scheduling of the program's threads, and locks its memory. */
    POLICY,
    /** Maps files. */
    MAPPINGS,
    /** Repeats a change that has succeeded at home. */
    SIDE_EFFECTS,
    /** Ends a thread. */
    EXIT
}
