package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.FileControl.F_GETFL;
import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_DONTNEED;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_RANDOM;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;

/**
 * Fulcrum's own descriptor for a file of a job. If the file system {@linkplain FileCalls#mayBeStale may be stale}, the
 * descriptor reads the server's bytes, and leaves no pages in the cache. The job could otherwise read those pages after
 * another node has changed them.
 */
public final class UncachedFile implements AutoCloseable {
    private final SystemCalls calls;
    private final int fd;
    private final boolean dropsPages;

    private UncachedFile(SystemCalls calls, int fd, boolean dropsPages) {
        this.calls = calls;
        this.fd = fd;
        this.dropsPages = dropsPages;
        if (dropsPages) {
            calls.call(Nr.FADVISE64, fd, 0, 0, POSIX_FADV_RANDOM); // pages that are being read ahead cannot be dropped
            calls.call(Nr.FADVISE64, fd, 0, 0, POSIX_FADV_DONTNEED);
        }
    }

    /** Opens a file for reading, with further flags of open(2). After a failure, {@link #fd} is a negative errno. */
    public static UncachedFile open(SystemCalls calls, String path, int flags) {
        return direct(calls, (int) calls.call(Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK));
    }

    /**
     * Takes over a descriptor for reading. Uses direct I/O if possible, because a page cannot be dropped while the job
     * is writing it.
     */
    public static UncachedFile direct(SystemCalls calls, int fd) {
        return new UncachedFile(calls, fd, fd >= 0 && FileCalls.mayBeStale(calls, fd) && !enableDirectIo(calls, fd));
    }

    /** Takes over a descriptor while the job does not run. The caller must sync its writes before {@link #close}. */
    public static UncachedFile buffered(SystemCalls calls, int fd) {
        return new UncachedFile(calls, fd, FileCalls.mayBeStale(calls, fd));
    }

    /** Returns the first bytes of a file, filled up with zeros. Takes further flags of open(2). */
    public static ByteBuffer readStart(SystemCalls calls, String path, int flags, int bytes) {
        ByteBuffer start = struct(bytes);
        try (UncachedFile file = open(calls, path, flags)) {
            calls.call(Nr.READ, file.fd, start, bytes);
        }
        return start;
    }

    /**
     * Returns false if unaligned direct reads fail. With O_DIRECT in open(2), the server of GlusterFS would refuse
     * them. A later flag affects only the client.
     */
    private static boolean enableDirectIo(SystemCalls calls, int fd) {
        long flags = calls.call(Nr.FCNTL, fd, F_GETFL);
        if (calls.call(Nr.FCNTL, fd, F_SETFL, flags | O_DIRECT) == 0
                && calls.call(Nr.PREAD64, fd, struct(1), 1, 0) != -Errno.EINVAL) {
            return true;
        }
        calls.call(Nr.FCNTL, fd, F_SETFL, flags);
        return false;
    }

    /** Returns the descriptor, which belongs to the process that executes the calls. */
    public int fd() {
        return fd;
    }

    @Override
    public void close() {
        if (dropsPages) {
            calls.call(Nr.FADVISE64, fd, 0, 0, POSIX_FADV_DONTNEED);
        }
        if (fd >= 0) {
            calls.call(Nr.CLOSE, fd);
        }
    }
}
