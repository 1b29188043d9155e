package org.fulcrum.runtime.job.ipc;

import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** A System V object (sysvipc(7)). All calls have the rights of the job's user. */
public sealed interface IpcObject permits Segment, SemaphoreSet, MessageQueue {
    /**
     * Creates the object with its old id, in the namespace of a keeper. Only the user may use it until {@link #finish}.
     */
    void create(Agent keeper, UserAgent agent);

    /** Sets the permissions of the new object. Must follow the last process. */
    void finish(UserAgent agent);

    /** Removes the object. A segment stays until its last detachment. */
    void remove(UserAgent agent);
}
