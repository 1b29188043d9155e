package org.fulcrum.runtime.capture;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;

/** A process at home, a process of a job or a body, whose threads are all stopped for a move. */
public interface StoppedProcess {
    /** Returns the pid in this node's PID namespace. */
    int localPid();

    /** Reads the state of the process, without the content of its memory. */
    ProcessImage readImage();

    /** Returns the image as the target must rebuild it. */
    ProcessImage forTarget(ProcessImage actual);

    /**
     * Returns the mappings whose pages may travel. A mapping that {@link #forTarget} has replaced must arrive empty, as
     * the mailboxes of others do.
     */
    default List<Vma> withContent(ProcessImage actual, ProcessImage forTarget) {
        return forTarget.mappings().stream()
                .filter(Set.copyOf(actual.mappings())::contains)
                .toList();
    }

    /** Keeps senders from writing to the mailbox of the process. */
    void sealMailbox();

    /** Returns the resources that the program has used on all nodes. */
    ProcessUsage usage(ProcessImage image);
}
