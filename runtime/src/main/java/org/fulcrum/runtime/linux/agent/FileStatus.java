package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.AT_EMPTY_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.AT_STATX_DONT_SYNC;
import static org.fulcrum.runtime.abi.OpenFlags.AT_STATX_FORCE_SYNC;
import static org.fulcrum.runtime.abi.OpenFlags.AT_SYMLINK_NOFOLLOW;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * The result of statx(2).
 *
 * @param device the file system's major number in the low half, and its minor number in the high half
 * @param major major number of a device file
 * @param minor minor number of a device file
 */
public record FileStatus(
        int mode,
        int uid,
        int gid,
        int links,
        long device,
        long inode,
        long size,
        long usedBytes,
        long changedNanos,
        long modifiedNanos,
        int major,
        int minor) {
    private static final int STATX_BYTES = 256;
    private static final int BLOCK_BYTES = 512;
    private static final int BASIC_FIELDS = 0x7ff;

    /** Returns the cached status of a descriptor of the runtime. */
    public static FileStatus of(int fd) {
        return of(RUNTIME, fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC)
                .orElseThrow(() -> new KernelException("reading the status of a file", Errno.EACCES));
    }

    /** Returns the status of a path, without following a last symbolic link. */
    public static Optional<FileStatus> of(SystemCalls calls, String path) {
        return of(calls, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW);
    }

    private static Optional<FileStatus> of(SystemCalls calls, int directory, String path, int flags) {
        ByteBuffer s = struct(STATX_BYTES);
        if (calls.call(Nr.STATX, directory, path, flags, BASIC_FIELDS, s) != 0) {
            return Optional.empty();
        }
        return Optional.of(new FileStatus(
                s.getChar(28),
                s.getInt(20),
                s.getInt(24),
                s.getInt(16),
                s.getLong(136),
                s.getLong(32),
                s.getLong(40),
                s.getLong(48) * BLOCK_BYTES,
                nanos(s, 96),
                nanos(s, 112),
                s.getInt(128),
                s.getInt(132)));
    }

    /** Like {@link #of(SystemCalls, String)}, but asks the file's server. */
    public static Optional<FileStatus> fromServer(SystemCalls calls, String path) {
        return of(calls, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC);
    }

    /** Returns the cached status of the file behind a link in /proc. */
    public static Optional<FileStatus> ofTarget(String link) {
        return of(RUNTIME, AT_FDCWD, link, AT_STATX_DONT_SYNC);
    }

    /** Returns whether a link in /proc/PID leads to the same file for two processes. */
    public static boolean isSameFile(String link, int pid, int other) throws IOException {
        return keyOf(link, pid).equals(keyOf(link, other));
    }

    /** Uses cached attributes, because the server of a root directory may not answer. */
    private static String keyOf(String link, int pid) throws IOException {
        String path = "/proc/" + pid + "/" + link;
        return ofTarget(path).orElseThrow(() -> new NoSuchFileException(path)).key();
    }

    private static long nanos(ByteBuffer s, int offset) {
        return TimeUnit.SECONDS.toNanos(s.getLong(offset)) + s.getInt(offset + Long.BYTES);
    }

    /** Returns the type bits of the mode. */
    public int type() {
        return mode & S_IFMT;
    }

    /** Returns a name for the file that is unique on this node. */
    public String key() {
        return device + ":" + inode;
    }

    /** Returns a name for a socket's file in the form that sock_diag(7) allows, which has 32 bits of the inode. */
    public String socketKey() {
        return (((int) device << 20) | (int) (device >> Integer.SIZE)) + ":" + (int) inode;
    }
}
