package org.fulcrum.runtime.guest;

/** Points in a move, as a host sees the move, at which tests can make something fail. */
public enum HostFaultPoint {
    /** The target has created an empty body. */
    TARGET_CREATED,
    /** The target has mapped the memory. */
    TARGET_LAID_OUT,
    /** The target has received the pages. */
    TARGET_RECEIVED,
    /** The body on the target is complete; the thread for its calls does not exist yet. */
    TARGET_COMPLETE,
    /** The body on the target runs; the home node does not know this yet. */
    TARGET_STARTED,
    /** The source has connected to the target. */
    SOURCE_CONNECTED,
    /** The source has stopped all threads. */
    SOURCE_STOPPED,
    /** The source has captured the threads, but has not searched for pages yet. */
    SOURCE_CAPTURED,
    /** The source has sent the pages. */
    SOURCE_SENT,
    /** The source has received the order to resume the body. */
    SOURCE_THAWING
}
