package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * The memory of one program, through {@code /proc/PID/mem}. Unlike the pid, the open file does not follow the process
 * into another program. It also reaches pages that the process itself may not read. Thread-safe.
 */
public final class ProcessMemoryFile implements AutoCloseable {

    private static final long MIN_DIRECT_BYTES = 32 << 10;
    private static final int VECTOR_BYTES = 16;
    private static final ThreadLocal<NativeMemory> VECTORS =
            ThreadLocal.withInitial(() -> new NativeMemory(2 * VECTOR_BYTES));

    private final int pid;
    private final boolean isOfBody;
    private final ReadWriteLock closing = new ReentrantReadWriteLock();
    private int fd;

    /** Opens the memory of a process. */
    public ProcessMemoryFile(int pid) {
        this(pid, false);
    }

    /**
     * Opens the memory of a body. A body never executes another program, so its pid names this memory for as long as
     * the memory exists. Large ranges can then bypass the file, which copies each page twice.
     */
    public static ProcessMemoryFile ofBody(int pid) {
        return new ProcessMemoryFile(pid, true);
    }

    private ProcessMemoryFile(int pid, boolean isOfBody) {
        this.pid = pid;
        this.isOfBody = isOfBody;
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
            bytes = fd < 0 ? 0 : copyWhileOpen(write, address, local, length);
        } finally {
            closing.readLock().unlock();
            writes.unlock();
        }
        if (bytes == 0) {
            return -Errno.ESRCH;
        }
        return bytes < 0 ? -Errno.EFAULT : bytes;
    }

    private long copyWhileOpen(boolean write, long address, long local, long length) {
        int call = write ? Nr.PWRITE64 : Nr.PREAD64;
        boolean mayUsePid = isOfBody && length >= MIN_DIRECT_BYTES && Kernel.call(call, fd, local, 1, address) == 1;
        return mayUsePid && copyByPid(write, address, local, length) == length
                ? length
                : Kernel.call(call, fd, local, length, address);
    }

    private long copyByPid(boolean write, long address, long local, long length) {
        NativeMemory vectors = VECTORS.get();
        vectors.putLong(0, local);
        vectors.putLong(Long.BYTES, length);
        vectors.putLong(VECTOR_BYTES, address);
        vectors.putLong(VECTOR_BYTES + Long.BYTES, length);
        return Kernel.call(
                write ? Nr.PROCESS_VM_WRITEV : Nr.PROCESS_VM_READV,
                pid,
                vectors.address(),
                1,
                vectors.at(VECTOR_BYTES),
                1,
                0);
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
