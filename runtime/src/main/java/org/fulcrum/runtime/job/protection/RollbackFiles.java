package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.OpenFlags.UTIME_OMIT;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/** The steps of a rollback that need several calls. All of them have the rights of the job's user. */
record RollbackFiles(UserAgent agent, RollbackDeadline deadline) {
    /** One call must end within the timeout of an agent. */
    private static final long PART_BYTES = 64L << 20;

    Optional<FileStatus> status(String path) {
        return FileStatus.fromServer(agent, path);
    }

    /** Returns a descriptor of the agent. The owner gets the missing permissions. */
    int open(String path, int flags) {
        long fd = agent.call(Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
        if (fd == -Errno.EACCES) {
            status(path).ifPresent(file -> agent.call(Nr.CHMOD, path, file.mode() & S_IALLUGO | 0600));
            fd = agent.call(Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
        }
        return (int) Kernel.check(fd, "opening " + path);
    }

    /** Suspends the deadline. */
    void syncAndClose(int fd, String path) {
        deadline.suspend();
        long result = agent.call(Nr.FSYNC, fd);
        agent.call(Nr.CLOSE, fd);
        Kernel.check(result, "writing " + path);
    }

    /** Copies a range of an open file to the same offsets of another file, which is created if necessary. */
    void copyRange(int from, String to, long start, long end) throws IOException {
        int fd = open(to, O_WRONLY | O_CREAT);
        agent.call(Nr.LSEEK, fd, start, SEEK_SET);
        long sent = 1;
        for (long offset = start; offset < end && sent > 0; offset += sent) {
            deadline.suspend();
            sent = Kernel.check(
                    agent.call(Nr.SENDFILE, fd, from, longs(offset), Math.min(PART_BYTES, end - offset)),
                    "writing " + to);
            agent.call(Nr.FDATASYNC, fd);
            deadline.renew();
        }
        agent.call(Nr.CLOSE, fd);
    }

    /** Copies a file that is no directory, and replaces an incomplete earlier copy. */
    void copy(String from, String to) throws IOException {
        FileStatus source = status(from).orElseThrow(() -> new KernelException("copying " + from, Errno.ENOENT));
        agent.call(Nr.UNLINK, to);
        if (source.type() == S_IFLNK) {
            agent.require("creating " + to, Nr.SYMLINK, FileCalls.link(agent, from), to);
        } else if (source.type() == S_IFREG) {
            int fd = open(from, O_RDONLY);
            copyRange(fd, to, 0, source.size());
            agent.call(Nr.CLOSE, fd);
            agent.call(Nr.CHOWN, to, -1, source.gid());
            setStatus(to, source.mode(), source.modifiedNanos());
        } else {
            agent.require("creating " + to, Nr.MKNOD, to, source.mode(), 0);
        }
    }

    /** Only the owner may do this. */
    void setStatus(String path, int mode, long modifiedNanos) {
        agent.call(Nr.CHMOD, path, mode & S_IALLUGO);
        long second = TimeUnit.SECONDS.toNanos(1);
        agent.call(
                Nr.UTIMENSAT,
                AT_FDCWD,
                path,
                longs(0, UTIME_OMIT, Math.floorDiv(modifiedNanos, second), Math.floorMod(modifiedNanos, second)),
                0);
    }

    /** Returns false if the two paths are on different file systems. */
    boolean tryRename(String from, String to) {
        long result = agent.call(Nr.RENAME, from, to);
        return result != -Errno.EXDEV && Kernel.check(result, "renaming " + from + " to " + to) == 0;
    }

    /** SQLite refuses to write if its database has got another inode. */
    boolean isDatabase(String path) {
        String mark = "SQLite format 3";
        ByteBuffer start = struct(mark.length());
        int fd = open(path, O_RDONLY);
        agent.call(Nr.READ, fd, start, mark.length());
        agent.call(Nr.CLOSE, fd);
        return SystemCalls.text(start, 0).equals(mark);
    }
}
