package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.FileControl.F_GETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.F_SETPIPE_SZ;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * A pipe that moves bytes from files to sockets without copying them (splice(2)). The pipe contains references to the
 * pages of the file. Not thread-safe.
 */
public final class FilePipe implements AutoCloseable {
    private static final int WANTED_BYTES = 4 << 20;
    private static final int UNPRIVILEGED_BYTES = 1 << 20; // default of /proc/sys/fs/pipe-max-size
    private static final int F_MORE = 4;

    private final int readEnd;
    private final int writeEnd;
    private final long capacity;
    private final NativeMemory position = new NativeMemory(8);

    /** Opens a pipe of 4 MiB, or of a smaller size if the system does not allow 4 MiB. */
    public FilePipe() {
        NativeMemory ends = new NativeMemory(8);
        Kernel.check(Kernel.call(Nr.PIPE2, ends.address(), O_CLOEXEC), "pipe2");
        readEnd = ends.getInt(0);
        writeEnd = ends.getInt(4);
        if (Kernel.failed(Kernel.call(Nr.FCNTL, writeEnd, F_SETPIPE_SZ, WANTED_BYTES))) {
            Kernel.call(Nr.FCNTL, writeEnd, F_SETPIPE_SZ, UNPRIVILEGED_BYTES); // on failure, the default size stays
        }
        capacity = Kernel.check(Kernel.call(Nr.FCNTL, writeEnd, F_GETPIPE_SZ), "F_GETPIPE_SZ");
    }

    /** Returns the max number of bytes that the pipe can take at once, whatever their offset within a page. */
    public long capacity() {
        return capacity - (int) PAGE_BYTES;
    }

    /**
     * Moves bytes of a file into the pipe, from the file's current position on. Advances this position.
     *
     * @return number of bytes, less than {@code length} at the end of the file; a negative errno if the file does not
     *     support splice(2)
     */
    public long fill(int file, long length) {
        return fillFrom(file, 0, length);
    }

    /**
     * Moves bytes of a file into the pipe, from an offset on.
     *
     * @return number of bytes, less than {@code length} at the end of the file; a negative errno if the file does not
     *     support splice(2)
     */
    public long fill(int file, long offset, long length) {
        position.putLong(0, offset);
        return fillFrom(file, position.address(), length);
    }

    private long fillFrom(int file, long positionAt, long length) {
        long done = 0;
        while (done < length) {
            long got = Kernel.call(Nr.SPLICE, file, positionAt, writeEnd, 0, length - done, 0);
            if (got == -Errno.EINTR) {
                continue;
            }
            if (got <= 0) {
                return done > 0 ? done : got;
            }
            done += got;
        }
        return done;
    }

    /**
     * Moves {@code length} bytes from the pipe to a socket. Returns {@code length}, or a negative errno if the transfer
     * fails.
     */
    long drain(int socket, long length, boolean moreFollows) {
        long left = length;
        while (left > 0) {
            long got = Kernel.call(Nr.SPLICE, readEnd, 0, socket, 0, left, moreFollows ? F_MORE : 0);
            if (got == -Errno.EINTR) {
                continue;
            }
            if (got <= 0) {
                return got;
            }
            left -= got;
        }
        return length;
    }

    /** Copies at most {@code length} bytes out of the pipe, which must not be empty. Returns their number. */
    int read(long address, int length) throws IOException {
        long got = Kernel.call(Nr.READ, readEnd, address, length);
        if (got <= 0) {
            throw new IOException("reading file data from a pipe: " + Errno.name((int) -got));
        }
        return (int) got;
    }

    @Override
    public void close() {
        Descriptors.close(readEnd);
        Descriptors.close(writeEnd);
    }
}
