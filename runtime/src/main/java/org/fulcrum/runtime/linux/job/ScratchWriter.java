package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.AT_SYMLINK_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.job.ScratchEntry;

/** Creates the entries of scratch directories, with the rights of the job's user. */
public record ScratchWriter(UserAgent agent) {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int PERMISSIONS_AND_STICKY_BIT = 01777;

    /** Provides the contents of files, one after the other. */
    public interface Contents {
        /** Writes the next content to a descriptor of the runtime. Returns false if the file no longer exists. */
        boolean writeNextTo(int fd) throws IOException;
    }

    /** Creates an entry under a path. Only the user may use the entry until {@link #finish}. */
    public void create(ScratchEntry entry, String path, Contents contents) throws IOException {
        String action = "creating " + path;
        if (entry.hasContent()) {
            try (DescriptorPool pool = new DescriptorPool()) {
                if (!contents.writeNextTo(pool.add(agent.open(path, O_WRONLY | O_CREAT | O_EXCL)))) {
                    agent.call(Nr.UNLINK, path);
                }
            }
        } else if (entry.type() == S_IFDIR) {
            agent.require(action, Nr.MKDIR, path, 0700);
        } else if (entry.target().isEmpty()) {
            agent.require(action, Nr.MKNOD, path, S_IFIFO | 0600, 0);
        } else {
            agent.require(action, entry.type() == S_IFLNK ? Nr.SYMLINK : Nr.LINK, entry.target(), path);
        }
    }

    /** Sets the permissions and the time of an entry. A directory must come after its entries. */
    public void finish(ScratchEntry entry, String path) {
        if (entry.type() != S_IFLNK) {
            agent.call(Nr.CHMOD, path, entry.mode() & PERMISSIONS_AND_STICKY_BIT);
        }
        long seconds = Math.floorDiv(entry.modifiedNanos(), SECOND_NANOS);
        long nanos = Math.floorMod(entry.modifiedNanos(), SECOND_NANOS);
        agent.call(Nr.UTIMENSAT, AT_FDCWD, path, longs(seconds, nanos, seconds, nanos), AT_SYMLINK_NOFOLLOW);
    }
}
