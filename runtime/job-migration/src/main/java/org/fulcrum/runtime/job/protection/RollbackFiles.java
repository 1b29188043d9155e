package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.FileControl.F_OFD_GETLK;
import static org.fulcrum.runtime.abi.FileControl.F_UNLCK;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.FileControl.LOCK_EX;
import static org.fulcrum.runtime.abi.FileControl.LOCK_NB;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_SEQUENTIAL;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.OpenFlags.UTIME_OMIT;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/** The steps of a rollback that need several calls. All of them have the rights of the job's user. */
record RollbackFiles(UserAgent agent, RollbackDeadline deadline) {
    /** One call must end within the timeout of an agent. */
    private static final long PART_BYTES = 64L << 20;

    Optional<FileStatus> status(String path) {
        return FileStatus.lookUp(agent, path);
    }

    /** Opens a file in the agent. The owner gets the missing permissions. */
    UncachedFile open(String path, int flags) {
        long fd = agent.call(Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
        if (fd == -Errno.EACCES) {
            status(path).ifPresent(file -> agent.call(Nr.CHMOD, path, file.mode() & S_IALLUGO | 0600));
            fd = agent.call(Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
        }
        return UncachedFile.buffered(agent, (int) Kernel.check(fd, "opening " + path));
    }

    /** Suspends the deadline. */
    void syncAndClose(UncachedFile file, String path) {
        deadline.suspend();
        try (file) {
            agent.require("writing " + path, Nr.FSYNC, file.fd());
        }
    }

    /** Copies a range of an open file to the same offsets of another file, which is created if necessary. */
    void copyRange(int from, String to, long start, long end) throws IOException {
        try (UncachedFile target = open(to, O_WRONLY | O_CREAT)) {
            int fd = target.fd();
            agent.call(Nr.LSEEK, fd, start, SEEK_SET);
            long sent = 1;
            for (long offset = start; offset < end && sent > 0; offset += sent) {
                deadline.suspend();
                sent = Kernel.check(
                        agent.call(Nr.SENDFILE, fd, from, longs(offset), Math.min(PART_BYTES, end - offset)),
                        "writing " + to);
                agent.require("writing " + to, Nr.FDATASYNC, fd);
                deadline.renew();
            }
        }
    }

    /** Copies a file that is no directory, and replaces an incomplete earlier copy. */
    void copy(String from, String to) throws IOException {
        FileStatus source = status(from).orElseThrow(() -> new KernelException("copying " + from, Errno.ENOENT));
        agent.call(Nr.UNLINK, to);
        if (source.type() == S_IFLNK) {
            agent.require("creating " + to, Nr.SYMLINK, FileCalls.link(agent, from), to);
        } else if (source.type() == S_IFREG) {
            try (UncachedFile file = open(from, O_RDONLY)) {
                // The copy waits for all pages, so none is still being read ahead at its end.
                agent.call(Nr.FADVISE64, file.fd(), 0, 0, POSIX_FADV_SEQUENTIAL);
                copyRange(file.fd(), to, 0, source.size());
            }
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

    /** Returns whether somebody holds a lock of fcntl(2) or flock(2). NFS shows both kinds to the first test. */
    boolean isLocked(String path, FileStatus file) {
        long fd = file.type() == S_IFREG || file.type() == S_IFDIR
                ? agent.call(Nr.OPEN, path, O_NOFOLLOW | O_NONBLOCK)
                : -1;
        if (fd < 0) {
            return false;
        }
        ByteBuffer lock = FileCalls.lock(F_WRLCK, 0, 0);
        boolean isLocked = agent.call(Nr.FCNTL, fd, F_OFD_GETLK, lock) == 0 && lock.getShort(0) != F_UNLCK
                || agent.call(Nr.FLOCK, fd, LOCK_EX | LOCK_NB) == -Errno.EAGAIN;
        agent.call(Nr.CLOSE, fd);
        return isLocked;
    }
}
