package org.fulcrum.runtime.linux.proc;

import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * Orders the runtime's writes into other processes and the search for written pages. The kernel marks a page as written
 * before it copies the data, so a search in between would miss the write. Thread-safe.
 */
public final class RuntimeWrites {
    private static final int STRIPES = 256;
    private static final List<ReadWriteLock> LOCKS = Stream.<ReadWriteLock>generate(ReentrantReadWriteLock::new)
            .limit(STRIPES)
            .toList();

    private RuntimeWrites() {}

    /** Returns the lock that each write into a process must hold. */
    static Lock lockOf(int pid) {
        return LOCKS.get(pid & STRIPES - 1).readLock();
    }

    /** Runs work after all writes into a process that have begun. Later writes wait for the end of the work. */
    public static void exclude(int pid, Runnable work) {
        Lock lock = LOCKS.get(pid & STRIPES - 1).writeLock();
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }
}
