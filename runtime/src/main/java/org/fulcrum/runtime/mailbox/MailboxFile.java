package org.fulcrum.runtime.mailbox;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;

import java.nio.file.Path;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * A mailbox file on this node, which a body of the same user wants to open or remove.
 *
 * @param path path on this node
 * @param own whether the mailbox belongs to the body itself
 * @param uid user id of the owner
 * @param gid group id of the owner
 */
public record MailboxFile(Path path, boolean own, int uid, int gid) {
    private static final int OWNER_ONLY_MODE = 0600;

    /**
     * Opens the file for reading and writing. A body may create only its own mailbox.
     *
     * @param flags flags that the body has given to open(2)
     * @return a descriptor of the runtime, or a negative errno
     */
    public long open(int flags) {
        boolean creates = (flags & O_CREAT) != 0;
        if ((flags & ~(O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW)) != 0 || creates && !own) {
            return -Errno.EACCES;
        }
        int openFlags = O_RDWR | O_CLOEXEC | O_NOFOLLOW | (creates ? O_CREAT | O_EXCL : 0);
        long fd = Kernel.call(Nr.OPENAT, AT_FDCWD, nativePath().address(), openFlags, OWNER_ONLY_MODE);
        if (creates && !Kernel.failed(fd)) {
            Kernel.call(Nr.FCHOWN, fd, uid, gid);
        }
        return fd;
    }

    /** Removes the file if the mailbox belongs to the body itself. Returns 0 or a negative errno. */
    public long unlink() {
        return own ? Kernel.call(Nr.UNLINKAT, AT_FDCWD, nativePath().address(), 0) : -Errno.EACCES;
    }

    private NativeMemory nativePath() {
        return NativeMemory.ofString(path.toString());
    }
}
