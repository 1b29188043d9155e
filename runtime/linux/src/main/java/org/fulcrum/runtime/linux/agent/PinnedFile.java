package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.AT_EMPTY_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR_CLOEXEC;
import static org.fulcrum.runtime.abi.ProcessFlags.MOVE_MOUNT_EMPTY_PATHS;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_BIND;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REMOUNT;
import static org.fulcrum.runtime.abi.ProcessFlags.OPEN_TREE_CLONE;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IRWXU;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * A file that root uses although a user can influence its path. The path is resolved once, and all further steps use
 * the descriptor. So a user who replaces a name cannot redirect them. Work that does not need root belongs to a
 * {@link UserAgent} instead.
 *
 * <p>A failed lookup returns an object with a negative errno, and further lookups pass that errno on. Paths have one
 * character per byte.
 *
 * @param calls the process that has the descriptor
 * @param fd the descriptor, or a negative errno
 */
public record PinnedFile(SystemCalls calls, int fd) implements AutoCloseable {
    private static final int MAX_LINKS = 40;
    private static final int GROUP_AND_OTHERS = 077;

    /** Finds any file for the runtime, without opening it. Follows all links, so the user may have chosen the file. */
    public static PinnedFile find(String path) {
        return new PinnedFile(RUNTIME, (int) RUNTIME.call(Nr.OPEN, path, O_PATH_CLOEXEC));
    }

    /** Finds a directory by its absolute path. Follows only the links that root has placed in its own directories. */
    public static PinnedFile findDirectory(SystemCalls calls, String path) {
        return findDirectory(calls, path, MAX_LINKS);
    }

    private static PinnedFile findDirectory(SystemCalls calls, String path, int linksLeft) {
        if (path.equals("/")) {
            return new PinnedFile(calls, (int) calls.call(Nr.OPEN, path, O_PATH_CLOEXEC));
        }
        String name = FileCalls.name(path);
        try (PinnedFile parent = findDirectory(calls, FileCalls.parent(path), linksLeft)) {
            PinnedFile found = parent.child(name.isEmpty() ? "." : name, O_PATH | O_DIRECTORY);
            if (found.fd != -Errno.ENOTDIR || linksLeft == 0) {
                return found;
            }
            return parent.linkOfRoot(name)
                    .map(target -> target.startsWith("/") ? target : FileCalls.parent(path) + "/" + target)
                    .map(target -> findDirectory(calls, target, linksLeft - 1))
                    .orElse(found);
        }
    }

    private Optional<String> linkOfRoot(String name) {
        try (PinnedFile link = child(name, O_PATH)) {
            return link.status()
                    .filter(status -> status.type() == S_IFLNK && status.uid() == 0 && hasOwner(0))
                    .map(_ -> FileCalls.link(calls, path() + "/" + name));
        }
    }

    /** Opens an entry of this directory with flags of open(2). Follows no link, and does not wait for a pipe. */
    public PinnedFile child(String name, int flags) {
        if (name.contains("/")) {
            throw new IllegalArgumentException(name + " is not the name of an entry");
        }
        int all = flags | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
        return fd < 0 ? this : new PinnedFile(calls, (int) calls.call(Nr.OPENAT, fd, name, all, 0600));
    }

    /**
     * Opens a regular file for reading and writing, if it belongs to the owner of this directory. The file of another
     * user could be a hard link.
     */
    public PinnedFile openOwnersFile(String name) {
        try (PinnedFile found = child(name, O_PATH)) {
            boolean isAllowed = found.status()
                    .filter(status -> status.type() == S_IFREG && hasOwner(status.uid()))
                    .isPresent();
            long refusal = found.fd < 0 ? found.fd : -Errno.EACCES;
            return new PinnedFile(
                    calls, (int) (isAllowed ? calls.call(Nr.OPEN, found.path(), O_RDWR_CLOEXEC) : refusal));
        }
    }

    /** Creates a file with the mode 0600 for a user, and opens it for reading and writing. */
    public PinnedFile createFile(String name, int uid, int gid) {
        PinnedFile created = child(name, O_RDWR | O_CREAT | O_EXCL);
        long result = created.fd < 0 ? 0 : calls.call(Nr.FCHOWN, created.fd, uid, gid);
        return result == 0 ? created : created.failWith(result);
    }

    /**
     * Creates a directory that only root can enter. The owner of this directory can replace the new one before it is
     * opened. So the result is EEXIST unless the opened directory is private, empty and root's.
     */
    public PinnedFile createDirectory(String name) {
        long result = fd < 0 ? fd : calls.call(Nr.MKDIRAT, fd, name, S_IRWXU);
        PinnedFile created = result < 0 ? new PinnedFile(calls, (int) result) : child(name, O_DIRECTORY);
        boolean isNew = created.status()
                .filter(status -> status.uid() == 0 && (status.mode() & GROUP_AND_OTHERS) == 0)
                .flatMap(_ -> created.list(1))
                .filter(List::isEmpty)
                .isPresent();
        return isNew || created.fd < 0 ? created : created.failWith(-Errno.EEXIST);
    }

    private PinnedFile failWith(long error) {
        close();
        return new PinnedFile(calls, (int) error);
    }

    /** Returns this object, or throws {@link KernelException} after a failed lookup. */
    public PinnedFile require(String action) {
        Kernel.check(fd, action);
        return this;
    }

    /** Returns a path that leads to this file while it is open. Only the process with the descriptor may use it. */
    public String path() {
        return "/proc/self/fd/" + fd;
    }

    /** Returns the status of this file; empty after a failed lookup. */
    public Optional<FileStatus> status() {
        return fd < 0 ? Optional.empty() : FileStatus.of(calls, fd);
    }

    private boolean hasOwner(int uid) {
        return status().filter(status -> status.uid() == uid).isPresent();
    }

    /** Returns a channel for a file of the runtime from {@link #openOwnersFile} or {@link #createFile}. */
    public FileChannel channel(String name) throws IOException {
        if (fd < 0) {
            throw fd == -Errno.ENOENT ? new NoSuchFileException(name) : new IOException(name + ": " + Errno.name(-fd));
        }
        return FileChannel.open(Path.of(path()), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Returns at most {@code max} names of this directory; empty if this is no readable directory. */
    public Optional<List<String>> list(int max) {
        try (PinnedFile listing = child(".", O_DIRECTORY)) {
            List<String> names = new ArrayList<>();
            return listing.fd < 0 || UserAgent.readNames(calls, listing.fd, max, names) < 0
                    ? Optional.empty()
                    : Optional.of(names.stream().limit(max).toList());
        }
    }

    /** Changes the owner of a directory from {@link #createDirectory}. */
    public void changeOwner(String action, int uid, int gid) {
        calls.require(action, Nr.FCHOWN, fd, uid, gid);
    }

    /** Changes the mode of a directory from {@link #createDirectory}. */
    public void changeMode(String action, int mode) {
        calls.require(action, Nr.FCHMOD, fd, mode);
    }

    /** Mounts this directory on another one, without devices and set-user-ID programs. Keeps the flag noexec. */
    public void mountOn(String action, PinnedFile point) {
        int flags = OPEN_TREE_CLONE | AT_EMPTY_PATH | O_CLOEXEC;
        try (PinnedFile tree = new PinnedFile(calls, calls.require(action, Nr.OPEN_TREE, fd, "", flags))) {
            calls.require(action, Nr.MOVE_MOUNT, tree.fd, "", point.fd, "", MOVE_MOUNT_EMPTY_PATHS);
            long limits = MS_NOSUID | MS_NODEV | FileCalls.noExecFlag(calls, tree.path());
            calls.require(action, Nr.MOUNT, 0, tree.path(), 0, MS_REMOUNT | MS_BIND | limits);
        }
    }

    @Override
    public void close() {
        if (fd >= 0) {
            calls.call(Nr.CLOSE, fd);
        }
    }
}
