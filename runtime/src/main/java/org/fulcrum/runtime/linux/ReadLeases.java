package org.fulcrum.runtime.linux;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.Vma;

/**
 * Protects files that a process has mapped shared and only reads. While this object is open, the kernel delays
 * processes that open such a file for writing. It delays them for at most {@code /proc/sys/fs/lease-break-time}
 * (fcntl(2), F_SETLEASE). On file systems without leases, such as NFS, writers cannot be detected. Thread-safe.
 */
public final class ReadLeases implements AutoCloseable {

    private static final int F_SETOWN = 8;
    private static final int F_SETLEASE = 1024;
    private static final int F_GETLEASE = 1025;
    private static final int F_RDLCK = 0;

    /** Number of files from which {@link #add} fails. Each lease needs a descriptor of the runtime. */
    private static final int MAX_FILES = 256;

    /**
     * A lease on a file.
     *
     * @param fd descriptor with the lease
     * @param path path of the file
     */
    private record Lease(int fd, String path) {}

    private final List<Lease> leases = new ArrayList<>();
    private final Set<String> protectedFiles = ConcurrentHashMap.newKeySet();

    private ReadLeases() {}

    /** Thrown if a file is already open for writing. The message is the path of the file. */
    public static final class FileOpenForWriting extends Exception {
        private static final long serialVersionUID = 1;

        FileOpenForWriting(String path) {
            super(path);
        }
    }

    /**
     * Takes leases on all files that a process has mapped shared and only reads. If one of them is open for writing,
     * releases the leases and throws {@link FileOpenForWriting}.
     */
    public static ReadLeases acquire(int pid, List<Vma> mappings) throws FileOpenForWriting {
        ReadLeases files = new ReadLeases();

        FileLeases others = FileLeases.now();
        for (Vma v : mappings) {
            if (v.isReadOnlySharedFile() && !files.protect(pid, v, others)) {
                files.close();
                throw new FileOpenForWriting(v.path());
            }
        }
        return files;
    }

    /** Protects one more file. Returns false if the file is open for writing, or if 256 files are protected already. */
    public boolean add(int pid, Vma mapping) {
        return protectedFiles.size() < MAX_FILES && protect(pid, mapping, FileLeases.now());
    }

    private boolean protect(int pid, Vma v, FileLeases others) {
        String file = v.device() + " " + v.inode();
        if (!protectedFiles.contains(file) && (others.isLeased(v) || !takeLease(pid, v))) {
            return false;
        }
        protectedFiles.add(file);
        return true;
    }

    /** Takes a lease, if the file system supports leases. Returns false if the file is open for writing. */
    private boolean takeLease(int pid, Vma v) {
        int fd = MappingFile.open(pid, v);
        if (fd < 0) {
            return fd != -Errno.EAGAIN; // EAGAIN: another process has an exclusive lease
        }
        long result = Kernel.call(Nr.FCNTL, fd, F_SETLEASE, F_RDLCK);
        if (Kernel.failed(result)) {
            Descriptors.close(fd);
            return result != -Errno.EAGAIN;
        }
        Kernel.call(Nr.FCNTL, fd, F_SETOWN, 0); // else SIGIO would end this runtime when the file is opened
        synchronized (leases) {
            leases.add(new Lease(fd, v.path()));
        }
        return true;
    }

    /** Returns the path of a file that another process waits to write. Empty if there is none. */
    public Optional<String> fileWithWaitingWriter() {
        synchronized (leases) {
            return leases.stream()
                    .filter(lease -> Kernel.call(Nr.FCNTL, lease.fd(), F_GETLEASE) != F_RDLCK)
                    .map(Lease::path)
                    .findFirst();
        }
    }

    /** Releases the leases, so that other processes can write the files. */
    @Override
    public void close() {
        synchronized (leases) {
            leases.forEach(lease -> Descriptors.close(lease.fd()));
            leases.clear();
        }
    }
}
