package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.FileControl.F_GETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.F_SETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.SPLICE_F_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.PATH_MAX;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOEXEC;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IWUSR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Small questions about files and descriptors. */
public final class FileCalls {
    private static final int STATFS_BYTES = 120;
    private static final int STATFS_BLOCK_BYTES = 8;
    private static final int STATFS_BLOCKS = 16;
    private static final int STATFS_AVAILABLE_BLOCKS = 32;
    private static final int STATFS_FILES = 40;
    private static final int STATFS_FREE_FILES = 48;
    private static final int STATFS_FLAGS = 80;
    private static final long NFS_MAGIC = 0x6969;
    private static final long FUSE_MAGIC = 0x6573_5546;
    private static final long BEEGFS_MAGIC = 0x1983_0326;
    private static final long LUSTRE_MAGIC = 0x0bd0_0bd0;
    private static final int COMPARED_BYTES = 128 << 10;
    private static final Set<Long> STALE_MAGICS = Set.of(NFS_MAGIC, FUSE_MAGIC, BEEGFS_MAGIC);

    /** NFS, Lustre, GPFS, BeeGFS, Ceph, PanFS and SMB. */
    private static final Set<Long> NETWORK_MAGICS =
            Set.of(NFS_MAGIC, LUSTRE_MAGIC, 0x4750_4653L, BEEGFS_MAGIC, 0x00c3_6400L, 0xaad7_aaeaL, 0xfe53_4d42L);

    private FileCalls() {}

    /** Returns the content of a symbolic link; empty if there is none. */
    public static String link(SystemCalls calls, String path) {
        ByteBuffer target = struct(PATH_MAX);
        calls.call(Nr.READLINK, path, target, PATH_MAX);
        return SystemCalls.text(target, 0);
    }

    /** Returns the directory of an absolute path. */
    public static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /** Returns whether a path is a directory, or is below it. */
    public static boolean isIn(String path, String directory) {
        return path.equals(directory) || path.startsWith(directory + "/");
    }

    /** Returns the innermost of some directories that contains a path. */
    public static Optional<String> innermostOf(Collection<String> directories, String path) {
        return directories.stream()
                .filter(directory -> isIn(path, directory))
                .max(Comparator.comparingInt(String::length));
    }

    /** Returns whether a link in /proc/PID/fd or /proc/PID/map_files stands for a file that is open for writing. */
    public static boolean isOpenForWriting(String link) {
        return FileStatus.of(RUNTIME, link)
                .filter(status -> (status.mode() & S_IWUSR) != 0)
                .isPresent();
    }

    /** Returns whether a descriptor of the runtime is a file on NFS. */
    public static boolean isOnNfs(int fd) {
        return isOn(fd, NFS_MAGIC);
    }

    /** Returns whether a descriptor of the runtime is a file on FUSE. */
    public static boolean isOnFuse(int fd) {
        return isOn(fd, FUSE_MAGIC);
    }

    private static boolean isOn(int fd, long magic) {
        ByteBuffer system = struct(STATFS_BYTES);
        return RUNTIME.call(Nr.FSTATFS, fd, system) == 0 && system.getLong(0) == magic;
    }

    /**
     * Returns whether a path is on NFS, FUSE or BeeGFS. Their clients may show what another node has already changed,
     * and may send old writes after an outage.
     */
    public static boolean mayBeStale(SystemCalls calls, String path) {
        ByteBuffer system = struct(STATFS_BYTES);
        return calls.call(Nr.STATFS, path, system) == 0 && STALE_MAGICS.contains(system.getLong(0));
    }

    /** Like {@link #mayBeStale(SystemCalls, String)}, for a descriptor. */
    static boolean mayBeStale(SystemCalls calls, int fd) {
        ByteBuffer system = struct(STATFS_BYTES);
        return calls.call(Nr.FSTATFS, fd, system) == 0 && STALE_MAGICS.contains(system.getLong(0));
    }

    /**
     * Returns for how long the clients of a path's file system may wait after a restart of a server, with default
     * settings. That is the recovery window of Lustre, the grace period of NFS, and 0 for others.
     */
    public static Duration recoveryTime(SystemCalls calls, String path) {
        ByteBuffer system = struct(STATFS_BYTES);
        calls.call(Nr.STATFS, path, system);
        return Duration.ofSeconds(Map.of(LUSTRE_MAGIC, 900, NFS_MAGIC, 90).getOrDefault(system.getLong(0), 0));
    }

    /** Returns MS_NOEXEC if a path is mounted with this flag, else 0. */
    public static long noExecFlag(SystemCalls calls, String path) {
        ByteBuffer system = struct(STATFS_BYTES);
        calls.call(Nr.STATFS, path, system);
        return system.getLong(STATFS_FLAGS) & MS_NOEXEC;
    }

    /** Returns the number that an ioctl reports for a descriptor of the runtime; 0 if the call fails. */
    public static int number(int fd, long request) {
        ByteBuffer number = ints(0);
        RUNTIME.call(Nr.IOCTL, fd, request, number);
        return number.getInt(0);
    }

    /** Returns the unread bytes of a pipe, and leaves them there. */
    public static byte[] peek(int pipe) {
        int bytes = number(pipe, FIONREAD);
        if (bytes == 0) {
            return new byte[0];
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            ByteBuffer ends = ints(0, 0);
            RUNTIME.require("creating a pipe", Nr.PIPE2, ends, O_NONBLOCK_CLOEXEC);
            int reading = pool.add(ends.getInt(0));
            int writing = pool.add(ends.getInt(Integer.BYTES));
            RUNTIME.require(
                    "enlarging a pipe", Nr.FCNTL, writing, F_SETPIPE_SZ, Kernel.call(Nr.FCNTL, pipe, F_GETPIPE_SZ));
            long copied = Kernel.call(Nr.TEE, pipe, writing, bytes, SPLICE_F_NONBLOCK);
            ByteBuffer copy = struct(bytes);
            boolean isEmpty = copied == -Errno.EAGAIN || Kernel.check(copied, "copying a pipe") == 0;
            return head(copy, isEmpty ? 0 : RUNTIME.require("copying a pipe", Nr.READ, reading, copy, bytes));
        }
    }

    /** Returns whether a pipe is empty, and has no writer in any namespace. */
    public static boolean isAtEnd(int pipe) {
        try (DescriptorPool pool = new DescriptorPool()) {
            ByteBuffer ends = ints(0, 0);
            RUNTIME.require("creating a pipe", Nr.PIPE2, ends, O_NONBLOCK_CLOEXEC);
            pool.add(ends.getInt(0));
            return Kernel.call(Nr.TEE, pipe, pool.add(ends.getInt(Integer.BYTES)), 1, SPLICE_F_NONBLOCK) == 0;
        }
    }

    /** Returns the events of poll(2) that a descriptor of the runtime has now. */
    public static int events(int fd) {
        ByteBuffer entry = ints(fd, POLLIN);
        RUNTIME.call(Nr.POLL, entry, 1, 0);
        return entry.getChar(6);
    }

    /** Waits until one of two descriptors of the runtime has events. A negative descriptor or timeout means none. */
    public static void awaitEvents(int first, int second, int timeoutMillis) {
        while (RUNTIME.call(Nr.POLL, ints(first, POLLIN, second, POLLIN), 2, timeoutMillis) == -Errno.EINTR) {}
    }

    /** Returns a struct flock. */
    public static ByteBuffer lock(int type, long start, long length) {
        return longs(type, start, length, 0);
    }

    /** The free room of a file system for ordinary users. A count is {@link Long#MAX_VALUE} if it has no limit. */
    public record Room(long device, long bytes, long entries) {}

    /** Returns the free room in a directory. */
    public static Optional<Room> roomIn(SystemCalls calls, String directory) {
        ByteBuffer system = struct(STATFS_BYTES);
        return FileStatus.of(calls, directory + "/.")
                .filter(_ -> calls.call(Nr.STATFS, directory, system) == 0)
                .map(status -> new Room(
                        status.device(),
                        system.getLong(STATFS_BLOCKS) == 0
                                ? Long.MAX_VALUE
                                : system.getLong(STATFS_AVAILABLE_BLOCKS) * system.getLong(STATFS_BLOCK_BYTES),
                        system.getLong(STATFS_FILES) == 0 ? Long.MAX_VALUE : system.getLong(STATFS_FREE_FILES)));
    }

    /** Returns whether two descriptors of the runtime lead to regular files with the same bytes. */
    public static boolean haveSameBytes(int first, int second) {
        FileStatus status = FileStatus.of(first);
        return status.type() == S_IFREG
                && status.size() == FileStatus.of(second).size()
                && haveSameStart(first, second, status.size());
    }

    /** Returns whether two regular files begin with the same {@code size} bytes. Takes descriptors of the runtime. */
    public static boolean haveSameStart(int first, int second, long size) {
        NativeMemory parts = new NativeMemory(2L * COMPARED_BYTES);
        for (long offset = 0; offset < size; offset += COMPARED_BYTES) {
            int bytes = (int) Math.min(COMPARED_BYTES, size - offset);
            if (Kernel.call(Nr.PREAD64, first, parts.address(), bytes, offset) != bytes
                    || Kernel.call(Nr.PREAD64, second, parts.at(COMPARED_BYTES), bytes, offset) != bytes
                    || !parts.buffer().slice(0, bytes).equals(parts.buffer().slice(COMPARED_BYTES, bytes))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a path is on a file system that several machines usually mount. */
    public static boolean isOnNetwork(SystemCalls calls, String path) {
        ByteBuffer system = struct(STATFS_BYTES);
        return calls.call(Nr.STATFS, path, system) == 0 && NETWORK_MAGICS.contains(system.getLong(0));
    }

    /** Returns whether a path is on a network file system, or on FUSE. */
    public static boolean isOnServer(SystemCalls calls, String path) {
        return isOnNetwork(calls, path) || mayBeStale(calls, path);
    }

    /** Returns the last name of a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /**
     * Returns whether an eventfd has EFD_SEMAPHORE, which /proc shows only since Linux 6.5. Changes the count for a
     * moment, so nobody else may use the eventfd meanwhile.
     */
    public static boolean isSemaphore(int eventFd, long count) {
        String action = "examining an eventfd";
        ByteBuffer taken = longs(0);
        RUNTIME.require(action, Nr.WRITE, eventFd, longs(2), Long.BYTES);
        RUNTIME.require(action, Nr.READ, eventFd, taken, Long.BYTES);
        boolean isSemaphore = taken.getLong(0) == 1;
        RUNTIME.require(action, isSemaphore ? Nr.READ : Nr.WRITE, eventFd, longs(count), Long.BYTES);
        return isSemaphore;
    }

    /** Reads a directory that the runtime has open to its end. */
    public static void skipEntries(int directory) {
        while (hasNextEntry(directory)) {}
    }

    /** Reads some entries of a directory that the runtime has open. Returns false at its end. */
    public static boolean hasNextEntry(int directory) {
        return RUNTIME.call(Nr.GETDENTS64, directory, struct(PATH_MAX), PATH_MAX) > 0;
    }
}
