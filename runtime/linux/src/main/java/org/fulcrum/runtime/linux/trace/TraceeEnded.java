package org.fulcrum.runtime.linux.trace;

import org.fulcrum.runtime.linux.proc.WaitStatus;

/** Thrown when a traced thread has ended or was killed during an operation on it. */
public final class TraceeEnded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Status word of wait4(2). */
    private final int rawStatus;

    /** Creates the exception from the last status of the thread. */
    public TraceeEnded(WaitStatus status) {
        super("traced thread ended: " + status);
        rawStatus = status.raw();
    }

    /** Returns the status word of wait4(2). */
    public int rawStatus() {
        return rawStatus;
    }
}
