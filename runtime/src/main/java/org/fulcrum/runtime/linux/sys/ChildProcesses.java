package org.fulcrum.runtime.linux.sys;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Starts child processes of this runtime. Until a child executes its program, it has a copy of each descriptor of the
 * runtime. Some of these are copies of a managed program's descriptors. If the program closes the last end of a pipe,
 * the child's copy would keep the pipe open. Thread-safe.
 */
public final class ChildProcesses {
    private static final ReentrantReadWriteLock LOCK = new ReentrantReadWriteLock();

    private ChildProcesses() {}

    /** Starts a process. When this method returns, the process executes its program. */
    public static Process start(ProcessBuilder builder) throws IOException {
        LOCK.readLock().lock();
        try {
            return builder.start();
        } finally {
            LOCK.readLock().unlock();
        }
    }

    /**
     * Waits until no child process of the runtime has a copy of a descriptor that was closed before this call. This
     * takes a few milliseconds at most.
     */
    public static void awaitDescriptorsClosed() {
        LOCK.writeLock().lock();
        try {
            // This lock is free only while no process is being started.
        } finally {
            LOCK.writeLock().unlock();
        }
    }
}
