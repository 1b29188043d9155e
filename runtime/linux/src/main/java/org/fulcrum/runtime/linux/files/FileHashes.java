package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.FileIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the identities of this node's files, with which two nodes find out whether they have the same program or
 * library. No method reads a file. A hash is computed in the background, and only after a comparison has needed it.
 *
 * <p>Files above 64 MiB are never read. Two such files with the same path and size count as equal if their modification
 * times are equal, as in rsync(1). Thread-safe.
 */
public final class FileHashes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileHashes.class);

    /** Size of the largest file that is hashed, in bytes. */
    static final long MAX_READ_BYTES = 64L << 20;

    private static final int MAX_WAITING_FILES = 4096;
    private static final int HASH_DIGITS = 64;

    private final HashStore store;
    private final Set<String> waiting = ConcurrentHashMap.newKeySet();
    private final ExecutorService background = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("file hashes").factory());

    /** Opens the hashes that are stored in a node's state directory. */
    public FileHashes(Path stateDirectory) {
        store = new HashStore(stateDirectory.resolve("file-hashes"));
    }

    /** Returns the identity of a regular file; empty if the path does not lead to this inode. */
    public Optional<FileIdentity> identity(String path, long inode) {
        return FileStamp.of(path).filter(stamp -> stamp.inode() == inode).map(stamp -> identity(path, stamp));
    }

    private FileIdentity identity(String path, FileStamp stamp) {
        return new FileIdentity(path, stamp.size(), stamp.text(), knownHash(stamp));
    }

    private String knownHash(FileStamp stamp) {
        return stamp.size() > MAX_READ_BYTES ? "modified " + stamp.modified() : store.get(stamp.text());
    }

    /**
     * Compares a file of another node with the local file of the same path. Requests the local hash if it is needed.
     *
     * @param localPath path that leads to the local file
     */
    public FileIdentity.Match compare(FileIdentity other, String localPath) {
        FileIdentity.Match match = FileStamp.of(localPath)
                .map(stamp -> identity(other.path(), stamp).match(other))
                .orElse(FileIdentity.Match.DIFFERENT);
        if (match == FileIdentity.Match.UNDECIDED) {
            requestHash(other.path());
        }
        return match;
    }

    /** Computes the hash of a file in the background. Does nothing if 4,096 files are already waiting. */
    public synchronized void requestHash(String path) {
        if (!background.isShutdown() && waiting.size() < MAX_WAITING_FILES && waiting.add(path)) {
            background.execute(() -> {
                try (PinnedFile file = PinnedFile.find(path)) {
                    FileStamp.of(file.path())
                            .filter(stamp -> knownHash(stamp).isEmpty())
                            .ifPresent(stamp -> hash(path, file, stamp));
                }
                waiting.remove(path);
                if (waiting.isEmpty()) {
                    store.saveChanges();
                }
            });
        }
    }

    /**
     * Hashes a file in a child process with the lowest priority. A Java thread with this priority would delay each
     * garbage collection on a crowded node, and with it all other threads.
     */
    private void hash(String path, PinnedFile file, FileStamp stamp) {
        // The files of /proc have the size 0, and a read of some of them never ends.
        String source = stamp.size() == 0
                ? "/dev/null"
                : "/proc/" + ProcessHandle.current().pid() + "/fd/" + file.fd();
        try {
            Process child = ChildProcesses.start(
                    new ProcessBuilder("nice", "-n", "39", "sha256sum", source).redirectErrorStream(true));
            child.getOutputStream().close();
            String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (child.waitFor() != 0 || output.length() < HASH_DIGITS) {
                throw new IOException(output.strip());
            }
            if (FileStamp.of(file.path()).equals(Optional.of(stamp))) {
                store.put(stamp.text(), output.substring(0, HASH_DIGITS));
            }
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot hash {}, so moves will transfer its contents: {}",
                    path,
                    e.getMessage());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Drops the waiting files, and saves the known hashes. */
    @Override
    public synchronized void close() {
        background.shutdownNow();
        store.saveChanges();
    }
}
