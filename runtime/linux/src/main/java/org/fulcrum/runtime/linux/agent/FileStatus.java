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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * The result of statx(2).
 *
 * @param device the file system's major number in the low half, and its minor number in the high half
 * @param bornNanos the time of the file's creation; 0 if its file system does not report that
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
        long bornNanos,
        int major,
        int minor) {
    private static final int STATX_BYTES = 256;
    private static final int BLOCK_BYTES = 512;
    private static final int BASIC_FIELDS = 0x7ff;
    private static final int BIRTH_FIELD = 0x800;
    private static final int MOUNT_FIELD = 0x1000;

    /** The errors of a lookup that describe its path. All others are failures of the storage. */
    private static final Set<Integer> PATH_ERRORS =
            Set.of(Errno.ENOENT, Errno.ENOTDIR, Errno.ELOOP, Errno.EACCES, Errno.ENAMETOOLONG);

    /** Returns the cached status of a descriptor of the runtime. */
    public static FileStatus of(int fd) {
        return of(RUNTIME, fd).orElseThrow(() -> new KernelException("reading the status of a file", Errno.EACCES));
    }

    static Optional<FileStatus> of(SystemCalls calls, int fd) {
        return of(calls, fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC);
    }

    /** Returns the status of a path, without following a last symbolic link. */
    public static Optional<FileStatus> of(SystemCalls calls, String path) {
        return of(calls, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW);
    }

    private static Optional<FileStatus> of(SystemCalls calls, int directory, String path, int flags) {
        ByteBuffer s = struct(STATX_BYTES);
        return calls.call(Nr.STATX, directory, path, flags, BASIC_FIELDS | BIRTH_FIELD, s) == 0
                ? Optional.of(decode(s))
                : Optional.empty();
    }

    private static FileStatus decode(ByteBuffer s) {
        return new FileStatus(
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
                (s.getInt(0) & BIRTH_FIELD) == 0 ? 0 : nanos(s, 80),
                s.getInt(128),
                s.getInt(132));
    }

    /** Like {@link #of(SystemCalls, String)}, but asks the file's server. */
    public static Optional<FileStatus> fromServer(SystemCalls calls, String path) {
        return of(calls, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC);
    }

    /** Like {@link #fromServer}, but throws {@link KernelException} if the storage fails. */
    public static Optional<FileStatus> lookUp(SystemCalls calls, String path) {
        ByteBuffer s = struct(STATX_BYTES);
        int errno = (int) -calls.call(
                Nr.STATX, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC, BASIC_FIELDS | BIRTH_FIELD, s);
        if (errno != 0 && !PATH_ERRORS.contains(errno)) {
            throw new KernelException("reading the status of " + path, errno);
        }
        return errno == 0 ? Optional.of(decode(s)) : Optional.empty();
    }

    /** Returns the id of the mount that has a directory; 0 if the directory is missing. */
    public static long mountOf(SystemCalls calls, String directory) {
        ByteBuffer s = struct(STATX_BYTES);
        calls.call(Nr.STATX, AT_FDCWD, directory + "/.", AT_STATX_DONT_SYNC, MOUNT_FIELD, s);
        return s.getLong(144);
    }

    /** Returns whether two times of creation are equal, or one of them is unknown. */
    public static boolean mayBeSameBirth(long firstNanos, long secondNanos) {
        return firstNanos == secondNanos || firstNanos == 0 || secondNanos == 0;
    }

    /** Returns whether this is the file that had an inode number and a time of creation, perhaps on another node. */
    public boolean is(long earlierInode, long earlierBornNanos) {
        return inode == earlierInode && mayBeSameBirth(bornNanos, earlierBornNanos);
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
