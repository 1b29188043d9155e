package org.fulcrum.runtime.linux.proc;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Asks the kernel whether memory of a process is mapped writable (PROCMAP_QUERY, Linux 6.11). Unlike a test write, the
 * query cannot disturb the process. The first query opens {@code /proc/PID/maps}. Thread-safe.
 */
public final class MappingQuery implements AutoCloseable {
    private static final long PROCMAP_QUERY = 0xc068_6611L;
    private static final int ONLY_WRITABLE = 2;

    /** Size of struct procmap_query, and offsets of its fields (linux/fs.h). */
    private static final int QUERY_BYTES = 104;

    private static final int FLAGS = 8;
    private static final int ADDRESS = 16;
    private static final int MAPPING_END = 32;

    private final int pid;
    private final NativeMemory query = new NativeMemory(QUERY_BYTES);
    private int fd = -1;
    private boolean unavailable;

    /** Result of a query. */
    enum Answer {
        /** All bytes are in writable mappings. */
        WRITABLE,
        /** Some bytes are not mapped, or not writable. */
        NOT_WRITABLE,
        /** The kernel cannot answer, or this object is closed. */
        UNKNOWN
    }

    /** Creates the query for a process. {@code pid} is its process id on this node. */
    public MappingQuery(int pid) {
        this.pid = pid;
        query.putLong(0, QUERY_BYTES);
        query.putLong(FLAGS, ONLY_WRITABLE);
    }

    /** Returns the id of the process. */
    int pid() {
        return pid;
    }

    /** Returns whether all bytes of a range are in writable mappings. */
    synchronized Answer ask(long address, long length) {
        if (unavailable || fd < 0 && !open()) {
            return Answer.UNKNOWN;
        }
        for (long at = address; at < address + length; at = query.getLong(MAPPING_END)) {
            query.putLong(ADDRESS, at);
            long failed = Kernel.call(Nr.IOCTL, fd, PROCMAP_QUERY, query.address());
            if (failed == -Errno.ENOENT) {
                return Answer.NOT_WRITABLE;
            }
            if (failed < 0) {
                close();
                return Answer.UNKNOWN;
            }
        }
        return Answer.WRITABLE;
    }

    private boolean open() {
        fd = Descriptors.openForReading("/proc/" + pid + "/maps");
        return fd >= 0;
    }

    @Override
    public synchronized void close() {
        unavailable = true;
        if (fd >= 0) {
            Descriptors.close(fd);
            fd = -1;
        }
    }
}
