package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.FileControl.F_OFD_GETLK;
import static org.fulcrum.runtime.abi.FileControl.F_OFD_SETLK;
import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;

/**
 * Proves that another node sees the same file. This node locks a random byte far behind the file's end, and the other
 * node finds the lock. A lock on a file of the job could disturb the job's own locks, so directories come first. If a
 * file system keeps locks on each client, as BeeGFS does, a new file with a random name is the proof.
 */
public final class SharingProof implements Sharing {
    private static final long FIRST_OFFSET = 1L << 61;
    private static final String PROBE = ".fulcrum-";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SystemCalls agent;
    private final Peer peer;
    private final Map<String, Level> directories = new HashMap<>();
    private final Map<String, Level> probedWithFile = new HashMap<>();
    private Set<String> watched = Set.of();

    /** The other node. */
    public interface Peer {
        /** Returns the result of {@link SharingProof#findsLock} there. */
        boolean findsLock(String path, long offset);

        /** Returns whether the job's user finds a file there. */
        boolean findsFile(String path);

        /** Returns the result of {@link FileStatus#mountOf} there. A node of release 0.4 always reports 0. */
        long mountOf(String directory);
    }

    public SharingProof(SystemCalls agent, Peer peer) {
        this.agent = agent;
        this.peer = peer;
    }

    /** Returns whether a path has the name of a file that exists only during a proof. A crash can leave such a file. */
    public static boolean isProbe(String path) {
        String name = FileCalls.name(path);
        return name.startsWith(PROBE) && name.substring(PROBE.length()).matches("[0-9a-f]{1,16}");
    }

    /** Answers the question of the other node. */
    public static boolean findsLock(SystemCalls agent, String path, long offset) {
        ByteBuffer lock = FileCalls.lock(F_WRLCK, offset, 1);
        long fd = agent.call(Nr.OPEN, path, O_NONBLOCK | O_NOCTTY);
        long result = agent.call(Nr.FCNTL, fd, F_OFD_GETLK, lock);
        agent.call(Nr.CLOSE, fd);
        return result == 0 && lock.getShort(0) == F_RDLCK && lock.getLong(Long.BYTES) == offset;
    }

    @Override
    public void avoid(Set<String> watchedDirectories) {
        watched = watchedDirectories;
    }

    @Override
    public Level ofFile(String path, FileStatus status) {
        String directory = FileCalls.parent(path);
        boolean isMountPoint = FileStatus.of(agent, directory)
                .filter(parent -> parent.device() == status.device())
                .isEmpty();
        Level level = isMountPoint ? Level.NONE : ofDirectory(directory);
        return level == Level.NONE && status.type() == S_IFREG ? probe(path, 0) : level;
    }

    /**
     * NFS and FUSE do not send the locks of directories to the server, so a new file must prove such a directory. That
     * file is open for writing. Otherwise, NFS 4 delegates it to each client, which then keeps its locks to itself.
     */
    @Override
    public Level ofDirectory(String path) {
        if (watched.contains(path) && !path.equals("/") && probe(path, 0) == Level.NONE) {
            return FileStatus.of(agent, path)
                    .map(status -> ofFile(path, status))
                    .orElse(Level.NONE);
        }
        return directories.computeIfAbsent(
                path, _ -> probe(path, 0) == Level.LOCKS ? Level.LOCKS : proveWithFile(path));
    }

    /**
     * The job runs meanwhile. It would list a new file in its own directories, and could not remove them. So such a
     * directory gets the file only as a last resort, for example if the other node has mounted nothing above it.
     */
    private Level proveWithFile(String path) {
        if (!peer.findsFile(path)) {
            return Level.NONE;
        }
        Level outer = probeIn(FileCalls.isOnServer(agent, path) ? outermostWritable(path) : path);
        return outer == Level.NONE ? probeIn(path) : outer;
    }

    /**
     * Searches the parents that are on the directory's mount, on both nodes. Only their proof also covers the
     * directory. Returns the directory itself if none is suitable.
     */
    private String outermostWritable(String directory) {
        long mount = FileStatus.mountOf(agent, directory);
        Deque<String> parents = new ArrayDeque<>();
        for (String path = FileCalls.parent(directory);
                path.length() > 1 && FileStatus.mountOf(agent, path) == mount;
                path = FileCalls.parent(path)) {
            if (!watched.contains(path) && agent.call(Nr.ACCESS, path, W_OK) == 0) {
                parents.addFirst(path);
            }
        }
        long peerMount = parents.isEmpty() ? 0 : peer.mountOf(directory);
        return parents.stream()
                .filter(parent -> peerMount != 0 && peer.mountOf(parent) == peerMount)
                .findFirst()
                .orElse(directory);
    }

    private Level probeIn(String directory) {
        return probedWithFile.computeIfAbsent(
                directory,
                _ -> probe(directory + "/" + PROBE + Long.toHexString(RANDOM.nextLong()), O_CREAT | O_EXCL | O_RDWR));
    }

    private Level probe(String path, int creation) {
        long fd = agent.call(Nr.OPEN, path, O_NONBLOCK | O_NOCTTY | creation, 0600);
        if (fd < 0) {
            return Level.NONE;
        }
        try {
            long offset = FIRST_OFFSET + RANDOM.nextLong(FIRST_OFFSET);
            if (agent.call(Nr.FCNTL, fd, F_OFD_SETLK, FileCalls.lock(F_RDLCK, offset, 1)) == 0
                    && peer.findsLock(path, offset)) {
                return Level.LOCKS;
            }
            return creation != 0 && peer.findsFile(path) ? Level.FILES : Level.NONE;
        } finally {
            agent.call(Nr.CLOSE, fd);
            if (creation != 0) {
                agent.call(Nr.UNLINK, path);
            }
        }
    }
}
