package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.FileControl.F_OFD_GETLK;
import static org.fulcrum.runtime.abi.FileControl.F_OFD_SETLK;
import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Proves that another node sees the same file. This node locks a random byte far behind the file's end, and the other
 * node finds the lock. A lock on a file of the job could disturb the job's own locks, so directories come first.
 */
public final class SharingProof {
    private static final long FIRST_OFFSET = 1L << 61;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final UserAgent agent;
    private final BiPredicate<String, Long> peerFindsLock;
    private final Map<String, Boolean> directories = new HashMap<>();

    public SharingProof(UserAgent agent, BiPredicate<String, Long> peerFindsLock) {
        this.agent = agent;
        this.peerFindsLock = peerFindsLock;
    }

    /** Answers the question of the other node. */
    public static boolean findsLock(UserAgent agent, String path, long offset) {
        ByteBuffer lock = FileCalls.lock(F_WRLCK, offset, 1);
        long fd = agent.call(Nr.OPEN, path, O_NONBLOCK | O_NOCTTY);
        long result = agent.call(Nr.FCNTL, fd, F_OFD_GETLK, lock);
        agent.call(Nr.CLOSE, fd);
        return result == 0 && lock.getShort(0) == F_RDLCK && lock.getLong(Long.BYTES) == offset;
    }

    /** Returns whether both nodes see the same file under a path. */
    public boolean isShared(String path, FileStatus status) {
        if (status.type() == S_IFDIR) {
            return isSharedDirectory(path);
        }
        String directory = FileCalls.parent(path);
        boolean isMountPoint = FileStatus.of(agent, directory)
                .filter(parent -> parent.device() == status.device())
                .isEmpty();
        return !isMountPoint && isSharedDirectory(directory) || showsLock(path, 0);
    }

    /**
     * NFS and FUSE do not send the locks of directories to the server, so a new file must prove such a directory. That
     * file is open for writing. Otherwise, NFS 4 delegates it to each client, which then keeps its locks to itself.
     */
    public boolean isSharedDirectory(String path) {
        return directories.computeIfAbsent(
                path,
                _ -> showsLock(path, 0)
                        || showsLock(
                                path + "/.fulcrum-" + Long.toHexString(RANDOM.nextLong()), O_CREAT | O_EXCL | O_RDWR));
    }

    private boolean showsLock(String path, int creation) {
        long fd = agent.call(Nr.OPEN, path, O_NONBLOCK | O_NOCTTY | creation, 0600);
        if (fd < 0) {
            return false;
        }
        try {
            long offset = FIRST_OFFSET + RANDOM.nextLong(FIRST_OFFSET);
            return agent.call(Nr.FCNTL, fd, F_OFD_SETLK, FileCalls.lock(F_RDLCK, offset, 1)) == 0
                    && peerFindsLock.test(path, offset);
        } finally {
            agent.call(Nr.CLOSE, fd);
            if (creation != 0) {
                agent.call(Nr.UNLINK, path);
            }
        }
    }
}
