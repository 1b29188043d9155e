package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.lang.ref.Reference;
import java.util.concurrent.locks.Lock;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.jspecify.annotations.Nullable;

/** Reads and writes another process's memory (process_vm_readv(2)). Each thread needs its own instance. */
public final class RemoteMemory {
    private static final int INITIAL_BUFFER_BYTES = 256;

    /** Max size of the buffer that is kept for the next copy, in bytes. */
    private static final int MAX_KEPT_BYTES = 20 << 10;

    /** Max number of memory ranges in one call (IOV_MAX), and the size of the structure that describes one. */
    private static final int MAX_PARTS = 1024;

    private static final int PART_BYTES = 16;

    /** The number of ids in the uid_map of the initial user namespace. */
    private static final String ALL_USERS = "4294967295";

    private final NativeMemory vectors = new NativeMemory(32);
    private NativeMemory buffer = new NativeMemory(INITIAL_BUFFER_BYTES);

    private @Nullable ProcessMemoryFile pinned;

    /** Directs all further reads and writes to one program's memory, whatever pid they name. */
    public void pinTo(ProcessMemoryFile memory) {
        pinned = memory;
    }

    /** Returns {@code length} bytes of another process's memory. */
    public byte[] read(int pid, long address, int length) {
        NativeMemory to = buffer(length);
        copyOrThrow(Nr.PROCESS_VM_READV, pid, address, to.address(), length, "reading");
        return to.get(0, length);
    }

    /** Writes bytes into another process. The process itself must have write access to the pages. */
    public void write(int pid, long address, byte[] bytes) {
        NativeMemory from = buffer(bytes.length);
        from.put(0, bytes, 0, bytes.length);
        try {
            copyOrThrow(Nr.PROCESS_VM_WRITEV, pid, address, from.address(), bytes.length, "writing");
        } finally {
            Reference.reachabilityFence(from);
        }
    }

    /** Reads another process's memory into native memory of this runtime. Returns 0 or a negative errno. */
    public long readTo(int pid, long address, long to, long length) {
        return copy(Nr.PROCESS_VM_READV, pid, address, to, length);
    }

    /** Writes native memory of this runtime into another process. Returns 0 or a negative errno. */
    public long writeFrom(int pid, long address, long from, long length) {
        return copy(Nr.PROCESS_VM_WRITEV, pid, address, from, length);
    }

    /** Returns whether another process can read one byte in each page of a range. */
    boolean canReadEachPage(int pid, long address, long length) {
        long end = address + length;
        long page = address & -PAGE_BYTES;
        while (page < end) {
            long pages = Math.min((end - page + PAGE_BYTES - 1) / PAGE_BYTES, MAX_PARTS);
            NativeMemory parts = buffer((int) pages * (PART_BYTES + 1)); // small enough to be kept
            for (int i = 0; i < pages; i++) {
                parts.putLong((long) PART_BYTES * i, page + PAGE_BYTES * i);
                parts.putLong((long) PART_BYTES * i + 8, 1);
            }
            vectors.putLong(0, parts.at(PART_BYTES * pages));
            vectors.putLong(8, pages);
            if (Kernel.call(Nr.PROCESS_VM_READV, pid, vectors.address(), 1, parts.address(), pages, 0) != pages) {
                return false;
            }

            page += PAGE_BYTES * pages;
        }
        return true;
    }

    private NativeMemory buffer(int length) {
        if (length > MAX_KEPT_BYTES) {
            return new NativeMemory(length);
        }
        if (length > buffer.size()) {
            buffer = new NativeMemory(Math.min(MAX_KEPT_BYTES, 2L * length));
        }
        return buffer;
    }

    private void copyOrThrow(int nr, int pid, long address, long local, long length, String verb) {
        long result = copy(nr, pid, address, local, length);
        if (result != 0) {
            throw new KernelException(
                    verb + " " + length + " bytes at 0x" + Long.toHexString(address) + " of process " + pid,
                    (int) -result);
        }
    }

    /**
     * A FUSE mount in a user namespace, such as the image of a container, loads pages only for the user of that
     * namespace.
     */
    private long copy(int nr, int pid, long address, long local, long length) {
        long result = copyAll(nr, pid, address, local, length);
        if (result == -Errno.EFAULT && !ProcFs.text(pid, "uid_map").orElse("").contains(ALL_USERS)) {
            HostUser owner = new HostUser(
                    ProcFs.realId(pid, "Uid").orElse(0),
                    ProcFs.realId(pid, "Gid").orElse(0));
            RemoteMemory loader = new RemoteMemory(); // the buffer of this object may be in use
            long unusedLoaded =
                    owner.withFileRights(() -> loader.canReadEachPage(pid, address, length) ? 0 : -Errno.EFAULT);
            return copyAll(nr, pid, address, local, length);
        }
        return result;
    }

    private long copyAll(int nr, int pid, long address, long local, long length) {
        long done = 0;
        while (done < length) {
            vectors.putLong(0, local + done);
            vectors.putLong(8, length - done);
            vectors.putLong(16, address + done);
            vectors.putLong(24, length - done);
            long got = pinned != null
                    ? pinned.copy(nr == Nr.PROCESS_VM_WRITEV, address + done, local + done, length - done)
                    : copyVectors(nr, pid);
            if (got <= 0) {
                return got == 0 ? -Errno.EFAULT : got;
            }
            done += got;
        }
        return 0;
    }

    private long copyVectors(int nr, int pid) {
        if (nr == Nr.PROCESS_VM_READV) {
            return Kernel.call(nr, pid, vectors.address(), 1, vectors.at(16), 1, 0);
        }
        Lock lock = RuntimeWrites.lockOf(pid);
        lock.lock();
        try {
            return Kernel.call(nr, pid, vectors.address(), 1, vectors.at(16), 1, 0);
        } finally {
            lock.unlock();
        }
    }
}
