package org.fulcrum.runtime.api;

/** Where a process is, seen from its home node. */
public enum Residency {
    /** The process runs at home, and its system calls are not intercepted. */
    AT_HOME,
    /** The process is moving to a host, from its home node or from another host. */
    DEPARTING,
    /** The body runs on another node; the deputy stays at home. */
    AWAY,
    /** The process is moving from its host to its home node. */
    RETURNING,
    /** The node with the only live copy is gone. The parent process has been notified. */
    LOST
}
