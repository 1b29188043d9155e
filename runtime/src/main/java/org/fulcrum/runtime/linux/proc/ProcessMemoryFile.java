package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * The memory of one program, through {@code /proc/PID/mem}. Unlike the pid, the open file does not follow the process
 * into another program. It also reaches pages that the process itself may not read. Thread-safe.
 */
public final class ProcessMemoryFile implements AutoCloseable {

    private final int pid;
    private final ReadWriteLock closing = new ReentrantReadWriteLock();
    private int fd;

    /** Opens the memory of a process. */
    public ProcessMemoryFile(int pid) {
        this.pid = pid;
        fd = (int) Kernel.check(
                Descriptors.open("/proc/" + pid + "/mem", O_RDWR, 0), "opening the memory of process " + pid);
    }

    /** Returns the number of copied bytes, or the negative errno that process_vm_readv(2) would return. */
    public long copy(boolean write, long address, long local, long length) {
        Lock writes = RuntimeWrites.lockOf(pid);
        long bytes;
        writes.lock();
        closing.readLock().lock();
        try {
            bytes = fd < 0 ? 0 : Kernel.call(write ? Nr.PWRITE64 : Nr.PREAD64, fd, local, length, address);
        } finally {
            closing.readLock().unlock();
            writes.unlock();
        }
        if (bytes == 0) {
            return -Errno.ESRCH;
        }
        return bytes < 0 ? -Errno.EFAULT : bytes;
    }

    @Override
    public void close() {
        closing.writeLock().lock();
        try {
            if (fd >= 0) {
                Descriptors.close(fd);
                fd = -1;
            }
        } finally {
            closing.writeLock().unlock();
        }
    }
}
