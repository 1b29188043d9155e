package org.fulcrum.runtime.mailbox;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.fulcrum.postal.mailbox.RankCounters;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.PinnedFile;

/**
 * A mailbox file on this node, which a body of the same user wants to open or remove.
 *
 * @param path path on this node
 * @param own whether the mailbox belongs to the body itself
 * @param uid user id of the owner
 * @param gid group id of the owner
 */
public record MailboxFile(Path path, boolean own, int uid, int gid) {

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
        return (creates ? create(path, uid, gid) : open(path)).fd();
    }

    /** Opens a mailbox. Its user owns the directory, and may have put any link there. */
    static PinnedFile open(Path file) {
        try (PinnedFile directory = directoryOf(file)) {
            return directory.openOwnersFile(FileCalls.name(bytesOf(file)));
        }
    }

    /** Returns the counters in a mailbox; empty if its owner is no MPI rank, or has just left. */
    static Optional<RankCounters> readCounters(Path file) {
        try (PinnedFile opened = open(file);
                FileChannel channel = opened.channel(file.toString())) {
            return RankCounters.read(channel);
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** Creates an empty file for a mailbox, and opens it. */
    static PinnedFile create(Path file, int uid, int gid) {
        try (PinnedFile directory = directoryOf(file)) {
            return directory.createFile(FileCalls.name(bytesOf(file)), uid, gid);
        }
    }

    private static PinnedFile directoryOf(Path file) {
        return PinnedFile.find(FileCalls.parent(bytesOf(file)));
    }

    private static String bytesOf(Path file) {
        return new String(file.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Removes the file if the mailbox belongs to the body itself. Returns 0 or a negative errno. */
    public long unlink() {
        return own ? RUNTIME.call(Nr.UNLINK, bytesOf(path)) : -Errno.EACCES;
    }
}
