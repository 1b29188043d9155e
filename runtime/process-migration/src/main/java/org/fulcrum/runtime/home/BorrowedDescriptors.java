package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_DOMAIN;
import static org.fulcrum.runtime.abi.StatLayout.STAT_BLOCKS;
import static org.fulcrum.runtime.abi.StatLayout.STAT_BYTES;
import static org.fulcrum.runtime.abi.StatLayout.STAT_MODE;
import static org.fulcrum.runtime.abi.StatLayout.STAT_SIZE;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.ProcSelfFiles;
import org.jspecify.annotations.Nullable;

/**
 * Copies of a deputy's descriptors, on which this runtime itself reads and writes (pidfd_getfd(2)). A copy shares the
 * file offset and flags with the original. A copy must be closed before the deputy closes or replaces the original. Not
 * thread-safe.
 */
final class BorrowedDescriptors implements AutoCloseable {
    /** Maximum number of copies. Calls on further descriptors are left to the mirrors. */
    static final int MAX_BORROWED = 256;

    private static final int SOCKET = 0140000;
    private static final int REGULAR = 0100000;
    private static final int FIFO = 0010000;
    private static final int SETUID_SETGID = 06000;
    private static final Set<Integer> INTERNET_DOMAINS = Set.of(2, 10);

    /** Types of statfs(2) whose files check the caller at each read or write: proc, sysfs, cgroup and cgroup2. */
    private static final Set<Long> KERNEL_FILE_SYSTEMS = Set.of(0x9fa0L, 0x6265_6572L, 0x27_e0ebL, 0x6367_7270L);

    /** Type of the file to which a descriptor refers. The type determines how to prevent a call from blocking. */
    enum Type {
        /** A regular file, which never blocks. */
        REGULAR_FILE,
        /** A socket. MSG_DONTWAIT prevents blocking. */
        SOCKET,
        /** A pipe. RWF_NOWAIT prevents blocking. */
        PIPE,
        /** Any other file. */
        OTHER
    }

    /**
     * A copy of a descriptor. The fields are the number of the copy in this runtime, the type of the file, and a path.
     * The path is empty, unless the file is in /proc and shows the deputy. The runtime may write only if a write by
     * root has the same effect as a write by the program. Files like an eventfd or those in /proc/sys take one value
     * per write, and the kernel makes one write for each part of a vector.
     */
    record DescriptorCopy(int fd, Type type, String procPath, boolean runtimeMayWrite, boolean takesOneValuePerWrite) {}

    private final int pidfd;
    private @Nullable ProcView procView;
    private final Mirrors mirrors;
    private final Map<Integer, DescriptorCopy> copies = new HashMap<>();
    private final NativeMemory stat = new NativeMemory(STAT_BYTES);

    /**
     * Creates an empty set of copies for one deputy.
     *
     * @param pidfd pidfd of the deputy, which must stay open while this object is used
     */
    BorrowedDescriptors(int pidfd, Mirrors mirrors) {
        this.pidfd = pidfd;
        this.mirrors = mirrors;
    }

    /**
     * Returns a copy of descriptor {@code fd}. Returns null if this descriptor does not exist, or if there are already
     * {@value #MAX_BORROWED} copies.
     */
    @Nullable
    DescriptorCopy get(int fd) {
        DescriptorCopy existing = copies.get(fd);
        if (existing != null) {
            return existing;
        }
        if (copies.size() >= MAX_BORROWED) {
            return null;
        }
        int copy = mirrors.copyDescriptor(pidfd, fd);
        if (copy < 0) {
            return null;
        }
        DescriptorCopy borrowed = examine(copy);
        copies.put(fd, borrowed);
        return borrowed;
    }

    /**
     * Applies a test to a copy of descriptor {@code fd}, even if no further copy can be stored. Returns false if this
     * descriptor does not exist.
     */
    boolean test(int fd, IntPredicate test) {
        DescriptorCopy stored = get(fd);
        if (stored != null) {
            return test.test(stored.fd());
        }
        int copy = mirrors.copyDescriptor(pidfd, fd);
        if (copy < 0) {
            return false;
        }
        try {
            return test.test(copy);
        } finally {
            Descriptors.close(copy);
            ChildProcesses.awaitDescriptorsClosed();
        }
    }

    private DescriptorCopy examine(int copy) {
        Type type = type(copy);
        if (type != Type.REGULAR_FILE) {
            boolean anonymous = (stat.getInt(STAT_MODE) & S_IFMT) == 0;
            return new DescriptorCopy(
                    copy, type, "", type == Type.PIPE || type == Type.SOCKET && isInternetSocket(copy), anonymous);
        }
        boolean empty = stat.getLong(STAT_SIZE) == 0; // like all files in /proc
        boolean grantsRights = (stat.getInt(STAT_MODE) & SETUID_SETGID) != 0; // a user's write clears these bits
        if (stat.getLong(STAT_BLOCKS) == 0 && isKernelFile(copy)) {
            String path = empty ? procPath(copy) : "";
            return new DescriptorCopy(copy, path.isEmpty() ? Type.OTHER : type, path, false, true);
        }
        return new DescriptorCopy(copy, type, "", !grantsRights, false);
    }

    private boolean isKernelFile(int fd) {
        return Kernel.failed(Kernel.call(Nr.FSTATFS, fd, stat.address()))
                || KERNEL_FILE_SYSTEMS.contains(stat.getLong(0));
    }

    /** Unix and netlink sockets report the writer's identity to the receiver. Internet sockets do not. */
    private static boolean isInternetSocket(int fd) {
        return INTERNET_DOMAINS.contains(Descriptors.option(fd, SO_DOMAIN));
    }

    /** Returns /proc as the deputy sees it. The program may mount another one only at home. */
    ProcView procView() {
        if (procView == null) {
            procView = ProcView.of(mirrors);
        }
        return procView;
    }

    /** Returns the path under which the host knows a file that describes the deputy. */
    String pathForHost(DescriptorCopy copy) {
        return procView().forHost(copy.procPath(), mirrors);
    }

    private String procPath(int fd) {
        try {
            String path = Files.readSymbolicLink(Path.of("/proc/self/fd/" + fd)).toString();
            return ProcSelfFiles.describesDeputy(path, procView().pid()) ? path : "";
        } catch (IOException e) {
            return "";
        }
    }

    private Type type(int fd) {
        if (Kernel.failed(Kernel.call(Nr.FSTAT, fd, stat.address()))) {
            return Type.OTHER;
        }
        return switch (stat.getInt(STAT_MODE) & S_IFMT) {
            // O_DIRECT requires aligned memory, which the mirrors have.
            case REGULAR -> Descriptors.hasStatusFlag(fd, O_DIRECT) ? Type.OTHER : Type.REGULAR_FILE;
            case SOCKET -> Type.SOCKET;
            case FIFO -> Type.PIPE;
            default -> Type.OTHER;
        };
    }

    /** Closes the copies of all descriptors that a call closes, replaces or changes. Must run before the call. */
    void dropChanged(int nr, long[] arguments) {
        switch (nr) {
            case Nr.CLOSE -> drop((int) arguments[0]);
            case Nr.DUP2, Nr.DUP3 -> drop((int) arguments[1]);
            // F_SETFL changes an open file. This runtime does not know which descriptors refer to the same one.
            case Nr.CLOSE_RANGE, Nr.FCNTL -> close();
            default -> {}
        }
    }

    private void drop(int fd) {
        DescriptorCopy removed = copies.remove(fd);
        if (removed != null) {
            Descriptors.close(removed.fd());
            ChildProcesses.awaitDescriptorsClosed();
        }
    }

    @Override
    public void close() {
        copies.values().forEach(b -> Descriptors.close(b.fd()));
        copies.clear();
        ChildProcesses.awaitDescriptorsClosed();
    }
}
