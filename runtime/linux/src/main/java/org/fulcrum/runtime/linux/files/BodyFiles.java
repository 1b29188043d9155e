package org.fulcrum.runtime.linux.files;

import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.FileIdentity;

/** The only files that a new body may map. The runtime opens them, because a body sees no files. Thread-safe. */
public final class BodyFiles implements AutoCloseable {
    private static final int MAX_FILES = 2048;

    private final Map<String, Integer> descriptors = new HashMap<>();
    private boolean closed;

    /** Adds a file if this node has the same file. Returns false otherwise, and after 2,048 files. */
    public boolean addIfSame(FileIdentity file, UserFiles files) {
        return hasRoom() && add(file.path(), files.openIfSame(file));
    }

    private synchronized boolean hasRoom() {
        return descriptors.size() < MAX_FILES;
    }

    /** Takes over a descriptor of the runtime. Returns false if {@code fd} is a negative errno. */
    public synchronized boolean add(String path, int fd) {
        if (fd >= 0 && (closed || descriptors.putIfAbsent(path, fd) != null)) {
            Descriptors.close(fd);
        }
        return fd >= 0;
    }

    /** Returns whether the body may map a file. */
    public synchronized boolean contains(String path) {
        return descriptors.containsKey(path);
    }

    /** Sends the descriptor of a file over a Unix socket. */
    public synchronized void send(String path, int socket) {
        Integer fd = descriptors.get(path);
        if (fd == null) {
            throw new IllegalStateException("cannot map " + path + ": this node has not compared the file");
        }
        Descriptors.send(socket, fd);
    }

    @Override
    public synchronized void close() {
        closed = true;
        descriptors.values().forEach(Descriptors::close);
        descriptors.clear();
    }
}
