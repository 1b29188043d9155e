package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.AT_REMOVEDIR;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWIPC;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.JobUser;

/** An agent with exactly the rights of a job's user. It makes all calls that name the user's files. */
public final class UserAgent implements SystemCalls, AutoCloseable {
    private static final int LISTING_BYTES = 16 << 10;
    private static final int ENTRY_LENGTH = 16;
    private static final int ENTRY_NAME = 19;
    private static final int MAX_REMOVED_LEVELS = 500;

    /** The errors that say something about a path itself, and not about its storage. */
    private static final Set<Integer> NO_READABLE_DIRECTORY =
            Set.of(Errno.ENOENT, Errno.ENOTDIR, Errno.ELOOP, Errno.EACCES, Errno.EPERM);

    private final Agent agent;
    private final JobUser user;
    private final int ownDescriptors;

    /**
     * Takes over an agent of root.
     *
     * @param modelPid process whose mounts and System V objects the agent must see; 0 for the agent's own
     */
    public UserAgent(Agent agent, JobUser user, int modelPid) {
        this.agent = agent;
        this.user = user;
        try {
            ownDescriptors = agent.require("opening /proc", Nr.OPEN, "/proc/self/fd", O_PATH);
            if (modelPid != 0) {
                int model = agent.require("finding the job", Nr.PIDFD_OPEN, modelPid, 0);
                agent.require("entering the job's namespaces", Nr.SETNS, model, CLONE_NEWNS | CLONE_NEWIPC);
            }
            agent.call(Nr.UMASK, 0);
            agent.become(user);
        } catch (RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    public JobUser user() {
        return user;
    }

    /** Returns the pid of the agent in the runtime's namespace. */
    public int localPid() {
        return agent.localPid();
    }

    @Override
    public long call(int nr, Object... arguments) {
        return agent.call(nr, arguments);
    }

    /** See {@link Agent#begin}. */
    public LongSupplier begin(int nr, Object... arguments) {
        return agent.begin(nr, arguments);
    }

    /** Copies a descriptor of the runtime into the agent. Returns its number there. */
    public int give(int fd) {
        return agent.give(fd);
    }

    /** Moves a descriptor of the agent into the runtime. Returns its number there. */
    public int take(int fd) {
        return agent.take(fd);
    }

    /** Opens a file. Returns a descriptor of the runtime, or a negative errno. Only the user may use a new file. */
    public int tryOpen(String path, int flags) {
        int fd = (int) call(Nr.OPEN, path, flags | O_NOCTTY, 0700);
        return fd < 0 ? fd : take(fd);
    }

    /** Like {@link #tryOpen}, but throws {@link KernelException}. */
    public int open(String path, int flags) {
        return (int) Kernel.check(tryOpen(path, flags), "opening " + path + " as the job's user");
    }

    /**
     * Opens a scratch file for reading, without following a last symbolic link. Also opens a file of the user that
     * lacks the permission, which its owner could grant at any time. Returns a descriptor of the runtime, or a negative
     * errno.
     */
    public int tryRead(String path, int flags) {
        int fd = tryOpen(path, flags | O_NOFOLLOW);
        if (fd != -Errno.EACCES) {
            return fd;
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            int found = pool.add(tryOpen(path, O_PATH | O_NOFOLLOW));
            return found < 0 || !isOwnFile(FileStatus.of(found))
                    ? fd
                    : (int) RUNTIME.call(Nr.OPEN, "/proc/self/fd/" + found, flags | O_CLOEXEC);
        }
    }

    /** Returns whether a file belongs to the user. */
    public boolean owns(FileStatus status) {
        return status.uid() == user.uid();
    }

    /** Returns whether a path exists and belongs to the user. */
    public boolean owns(String path) {
        return FileStatus.of(this, path).filter(this::owns).isPresent();
    }

    private boolean isOwnFile(FileStatus status) {
        return owns(status) && (status.type() == S_IFREG || status.type() == S_IFDIR);
    }

    /** Like {@link #open}, for a name in a directory that the runtime has open. */
    public int openIn(int directory, String name, int flags) {
        return take(require(
                "opening " + name + " in the working directory",
                Nr.OPENAT,
                agent.give(directory),
                name,
                flags | O_NOCTTY,
                0600));
    }

    /**
     * Opens the file behind a descriptor of the runtime again, even if the file has no name. A descriptor outlives the
     * permission with which it was opened. So a file of the user gets that permission back for a moment.
     */
    public int reopen(int fd, int flags, String description) {
        int opened = tryReopen(fd, flags);
        if (opened == -Errno.EACCES && owns(FileStatus.of(fd))) {
            int mode = FileStatus.of(fd).mode() & S_IALLUGO;
            changeMode(fd, mode | 0600);
            opened = tryReopen(fd, flags);
            changeMode(fd, mode);
        }
        return (int) Kernel.check(opened, "opening " + description + " as the job's user");
    }

    /** Sets the permissions of the file behind a descriptor of the runtime, if the user may. */
    public void changeMode(int fd, int mode) {
        int given = agent.give(fd);
        call(Nr.FCHMODAT, ownDescriptors, Integer.toString(given), mode);
        call(Nr.CLOSE, given);
    }

    /**
     * Opens a file again with the permissions that it has. Returns a descriptor of the runtime, or a negative errno.
     */
    public int tryReopen(int fd, int flags) {
        int given = agent.give(fd);
        long opened = call(Nr.OPENAT, ownDescriptors, Integer.toString(given), (flags & ~O_NOFOLLOW) | O_NOCTTY);
        call(Nr.CLOSE, given);
        return opened < 0 ? (int) opened : take((int) opened);
    }

    /** Returns the text of a file of the kernel; empty if there is no such file. */
    public String read(String path) {
        StringBuilder text = new StringBuilder();
        long fd = call(Nr.OPEN, path, O_RDONLY);
        ByteBuffer part = struct(LISTING_BYTES);
        long bytes;
        while ((bytes = call(Nr.READ, fd, part, LISTING_BYTES)) > 0) {
            text.append(new String(head(part, (int) bytes), StandardCharsets.ISO_8859_1));
        }
        call(Nr.CLOSE, fd);
        return text.toString();
    }

    /**
     * Returns the paths of the entries of a directory, sorted. Empty if the path is no directory, or is closed to the
     * user. An error of the storage throws {@link KernelException}.
     */
    public List<String> list(String directory) {
        return list(directory, Integer.MAX_VALUE);
    }

    /** Like {@link #list(String)}, but stops reading when it has at least {@code enough} entries. */
    public List<String> list(String directory, int enough) {
        try {
            return listExisting(directory, enough);
        } catch (KernelException e) {
            if (NO_READABLE_DIRECTORY.contains(e.errno())) {
                return List.of();
            }
            throw e;
        }
    }

    /** Like {@link #list(String, int)}, but throws {@link KernelException} whenever the directory cannot be read. */
    public List<String> listExisting(String directory, int enough) {
        long own = call(Nr.OPEN, directory, O_DIRECTORY | O_NOFOLLOW);
        try (DescriptorPool pool = new DescriptorPool()) {
            long fd = own == -Errno.EACCES ? pool.add(tryRead(directory, O_DIRECTORY)) : own;
            List<String> names = new ArrayList<>();
            Kernel.check(
                    fd < 0 ? fd : readNames(fd == own ? this : RUNTIME, fd, enough, names), "listing " + directory);
            return names.stream().sorted().map(name -> directory + "/" + name).toList();
        } finally {
            call(Nr.CLOSE, own);
        }
    }

    /** Adds the names in an open directory to a list. Returns a negative errno after a failure. */
    static long readNames(SystemCalls reader, long fd, int enough, List<String> names) {
        ByteBuffer listing = struct(LISTING_BYTES);
        long bytes = 0;
        while (names.size() < enough && (bytes = reader.call(Nr.GETDENTS64, fd, listing, LISTING_BYTES)) > 0) {
            for (int at = 0; at < bytes; at += listing.getChar(at + ENTRY_LENGTH)) {
                String name = SystemCalls.text(listing, at + ENTRY_NAME);
                if (!name.equals(".") && !name.equals("..")) {
                    names.add(name);
                }
            }
        }
        return bytes;
    }

    /** Removes a file, or a directory with all its entries, as far as the user may. Follows no link below the path. */
    public void removeTree(String path) {
        removeAt(AT_FDCWD, path, 0);
    }

    /** Removes the entries of a directory that the agent has open, whatever path leads to the directory by now. */
    public void removeEntries(long directory) {
        removeEntries(directory, 0);
    }

    private void removeEntries(long directory, int level) {
        call(Nr.FCHMODAT, ownDescriptors, Long.toString(directory), 0700);
        long fd = call(Nr.OPENAT, directory, ".", O_DIRECTORY);
        List<String> names = new ArrayList<>();
        long unusedError = readNames(this, fd, Integer.MAX_VALUE, names);
        call(Nr.CLOSE, fd);
        names.stream().sorted().forEach(name -> removeAt(directory, name, level + 1));
    }

    private void removeAt(long parent, String name, int level) {
        long directory = call(Nr.OPENAT, parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW);
        if (directory >= 0) {
            if (level < MAX_REMOVED_LEVELS) {
                removeEntries(directory, level);
            }
            call(Nr.CLOSE, directory);
        }
        call(Nr.UNLINKAT, parent, name, directory < 0 ? 0 : AT_REMOVEDIR);
    }

    @Override
    public void close() {
        agent.close();
    }
}
