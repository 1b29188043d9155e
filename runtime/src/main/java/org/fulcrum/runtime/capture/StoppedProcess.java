package org.fulcrum.runtime.capture;

import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;

/** A process at home or a body whose threads are all stopped for a move. */
public interface StoppedProcess {
    /** Returns the pid in this node's PID namespace. */
    int localPid();

    /** Reads the state of the process, without the content of its memory. */
    ProcessImage readImage();

    /** Keeps senders from writing to the mailbox of the process. */
    void sealMailbox();

    /** Returns the resources that the program has used on all nodes. */
    ProcessUsage usage(ProcessImage image);
}
