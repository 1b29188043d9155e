package org.fulcrum.runtime.job.examination;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;

/**
 * Remembers the directories that other nodes have proven to be shared. So a checkpoint does not take a file for local
 * because all other nodes are silent, or because the node that answers has lost its storage. Thread-safe.
 */
public final class ProvenDirectories {
    private static final int MAX_DIRECTORIES = 10_000;

    /** The keys have the path, the device and the inode, so that a later mount at the same path does not count. */
    private final SequencedMap<String, Sharing.Level> levels = new LinkedHashMap<>();

    /**
     * Returns the present answers, and the earlier proofs where the answer is "not shared". With {@code isProof}, the
     * present answers are remembered. A complete proof is not repeated, because it may need a file that the job can
     * see.
     */
    public Sharing extend(SystemCalls calls, Sharing present, boolean isProof) {
        return new Sharing() {
            @Override
            public Level ofDirectory(String path) {
                Optional<FileStatus> status = FileStatus.of(calls, path);
                Level earlier = status.map(found -> earlierLevel(calls, path, found.device()))
                        .orElse(Level.NONE);
                Level level = earlier == Level.LOCKS ? earlier : present.ofDirectory(path);
                if (level == Level.NONE) {
                    return earlier;
                }
                status.filter(_ -> isProof).ifPresent(found -> remember(path, found, level));
                return level;
            }

            @Override
            public Level ofFile(String path, FileStatus status) {
                String directory = FileCalls.parent(path);
                Level level = FileStatus.of(calls, directory)
                        .filter(parent -> parent.device() == status.device())
                        .map(_ -> ofDirectory(directory))
                        .orElse(Level.NONE);
                return level == Level.NONE ? present.ofFile(path, status) : level;
            }

            @Override
            public void avoid(Set<String> watchedDirectories) {
                present.avoid(watchedDirectories);
            }
        };
    }

    /**
     * On the file system of a server, a proof also covers the directories below. A local disk may have private mounts
     * there.
     */
    private Sharing.Level earlierLevel(SystemCalls calls, String path, long device) {
        Optional<FileStatus> status = FileStatus.of(calls, path).filter(found -> found.device() == device);
        Sharing.Level level = status.map(found -> recall(path, found)).orElse(Sharing.Level.NONE);
        boolean asksParent = level == Sharing.Level.NONE
                && status.isPresent()
                && !path.equals("/")
                && FileCalls.isOnServer(calls, path);
        return asksParent ? earlierLevel(calls, FileCalls.parent(path), device) : level;
    }

    private synchronized Sharing.Level recall(String path, FileStatus status) {
        return levels.getOrDefault(status.key() + path, Sharing.Level.NONE);
    }

    private synchronized void remember(String path, FileStatus status, Sharing.Level level) {
        levels.putLast(status.key() + path, level);
        if (levels.size() > MAX_DIRECTORIES) {
            levels.pollFirstEntry();
        }
    }
}
