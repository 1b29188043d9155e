package org.fulcrum.runtime.linux.files;

import static org.fulcrum.runtime.abi.OpenFlags.AT_EACCESS_EMPTY_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.RESOLVE_NO_MAGICLINKS;
import static org.fulcrum.runtime.abi.OpenFlags.R_OK;

import java.nio.charset.StandardCharsets;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.FileIdentity;

/**
 * Compares and opens files of this node with the rights of one user. A file that the user cannot read counts as
 * missing. Thread-safe.
 *
 * @param hashes identities of this node's files
 * @param user user whose rights apply
 */
public record UserFiles(FileHashes hashes, HostUser user) {
    private static final int OPEN_HOW_BYTES = 24;
    private static final int OPEN_HOW_RESOLVE = 16;

    /** Compares a file of another node with the local file of the same path. Does not open the file. */
    public FileIdentity.Match compare(FileIdentity other) {
        int found = find(other);
        if (found < 0) {
            return FileIdentity.Match.DIFFERENT;
        }
        try {
            return hashes.compare(other, link(found));
        } finally {
            Descriptors.close(found);
        }
    }

    /**
     * Opens the local file for reading if it equals a file of another node. The opened file is the compared file, even
     * if its path changes meanwhile.
     *
     * @return a descriptor of the runtime, or a negative errno
     */
    public int openIfSame(FileIdentity other) {
        int found = find(other);
        if (found < 0) {
            return found;
        }
        try {
            NativeMemory path = NativeMemory.ofString(link(found));
            return hashes.compare(other, link(found)) == FileIdentity.Match.SAME
                    ? (int) user.withFileRights(
                            () -> Kernel.call(Nr.OPENAT, AT_FDCWD, path.address(), O_NONBLOCK_CLOEXEC))
                    : -Errno.EACCES;
        } finally {
            Descriptors.close(found);
        }
    }

    private static String link(int fd) {
        return "/proc/self/fd/" + fd;
    }

    /** Returns an O_PATH descriptor of a file that the user may read, or a negative errno. */
    private int find(FileIdentity file) {
        if (!file.path().startsWith("/") || file.size() == 0) { // the files of /proc have the size 0
            return -Errno.EACCES;
        }
        byte[] path = (file.path() + "\0").getBytes(StandardCharsets.ISO_8859_1);
        NativeMemory memory = new NativeMemory((long) OPEN_HOW_BYTES + path.length);
        memory.putLong(0, O_PATH_CLOEXEC);
        memory.putLong(OPEN_HOW_RESOLVE, RESOLVE_NO_MAGICLINKS);
        memory.put(OPEN_HOW_BYTES, path, 0, path.length);
        return (int) user.withFileRights(() -> {
            long fd = Kernel.call(Nr.OPENAT2, AT_FDCWD, memory.at(OPEN_HOW_BYTES), memory.address(), OPEN_HOW_BYTES);
            long emptyPath = memory.at(OPEN_HOW_BYTES + path.length - 1L);
            if (fd >= 0 && Kernel.call(Nr.FACCESSAT2, fd, emptyPath, R_OK, AT_EACCESS_EMPTY_PATH) != 0) {
                Kernel.call(Nr.CLOSE, fd);
                return -Errno.EACCES;
            }
            return fd;
        });
    }
}
