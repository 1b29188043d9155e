package org.fulcrum.runtime.linux.files;

import static org.fulcrum.runtime.abi.FileControl.F_GETLEASE;
import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_SETLEASE;
import static org.fulcrum.runtime.abi.FileControl.F_SETOWN;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.MappingFile;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;

/**
 * Protects files that a process has mapped shared and only reads. While this object is open, the kernel delays
 * processes that open such a file for writing. It delays them for at most {@code /proc/sys/fs/lease-break-time}
 * (fcntl(2), F_SETLEASE). Where a file gets no lease, as often on NFS, only its present writers on this node are found.
 * Thread-safe.
 */
public final class ReadLeases implements AutoCloseable {

    /** Number of files from which {@link #add} fails. Each lease needs a descriptor of the runtime. */
    private static final int MAX_FILES = 256;

    /**
     * NFS, CIFS and SMB2 (linux/magic.h). Without a delegation from the server, they refuse a lease with EAGAIN, even
     * if nobody writes the file (fs/nfs/nfs4proc.c, nfs4_add_lease).
     */
    private static final Set<Long> NETWORK_FILE_SYSTEMS = Set.of(0x6969L, 0xff53_4d42L, 0xfe53_4d42L);

    private static final int STATFS_BYTES = 120;

    /**
     * SSSD's caches of users and groups, which the daemon always has open for writing. A copy does no harm: its entries
     * expire, and the C library then asks the daemon.
     */
    private static final String SSSD_CACHES = "/var/lib/sss/mc/";

    private enum Protection {
        /** Writers must wait, or do no harm. */
        SAFE,
        /** The file is open for writing. */
        WRITTEN,
        /** The file got no lease for another reason. */
        NONE
    }

    /**
     * A lease on a file.
     *
     * @param fd descriptor with the lease
     * @param path path of the file
     * @param file device and inode of the file
     */
    private record Lease(int fd, String path, String file) {}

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

    /** Returns the exclusive leases that matter for {@link #acquire}. May take as long as {@link FileLeases#now}. */
    public static FileLeases leasesOn(List<Vma> mappings) {
        return mappings.stream().anyMatch(Vma::isReadOnlySharedFile) ? FileLeases.now() : new FileLeases(Set.of());
    }

    /**
     * Takes leases on all files that a process has mapped shared and only reads. If one of them is open for writing,
     * releases the leases and throws {@link FileOpenForWriting}.
     */
    public static ReadLeases acquire(int pid, List<Vma> mappings, FileLeases others) throws FileOpenForWriting {
        ReadLeases files = new ReadLeases();
        List<String> written = files.protect(pid, mappings, others, paths -> FileWriters.inProcess(pid, paths));
        if (!written.isEmpty()) {
            files.close();
            throw new FileOpenForWriting(written.getFirst());
        }
        return files;
    }

    /**
     * Returns the files that a process has mapped shared and only reads, and that are open for writing. Unlike
     * {@link #acquire}, this may search all processes, so it must not run during the pause of a move.
     */
    public static List<String> writtenFiles(int pid, List<Vma> mappings) {
        try (ReadLeases files = new ReadLeases()) {
            return files.protect(pid, mappings, leasesOn(mappings), FileWriters::onNode);
        }
    }

    /** Protects one more file. Returns false if the file is open for writing, or if 256 files are protected already. */
    public boolean add(int pid, Vma mapping) {
        return protectedFiles.size() < MAX_FILES
                && protect(pid, List.of(mapping), FileLeases.now(), FileWriters::onNode)
                        .isEmpty();
    }

    /** Releases the leases on all files that are not among the mappings. A lease would keep a deleted file's space. */
    public void retain(List<Vma> mappings) {
        protectedFiles.retainAll(mappings.stream().map(ReadLeases::fileOf).collect(Collectors.toSet()));
        synchronized (leases) {
            List<Lease> unused = leases.stream()
                    .filter(lease -> !protectedFiles.contains(lease.file()))
                    .toList();
            unused.forEach(lease -> Descriptors.close(lease.fd()));
            leases.removeAll(unused);
        }
    }

    private static String fileOf(Vma v) {
        return v.device() + " " + v.inode();
    }

    /**
     * Protects the files of mappings, and returns the paths of those that are open for writing.
     *
     * @param findWritten returns the written files among those without a lease
     */
    private List<String> protect(
            int pid, List<Vma> mappings, FileLeases others, UnaryOperator<Set<String>> findWritten) {
        Set<String> written = new TreeSet<>();
        Set<String> withoutLease = new HashSet<>();
        for (Vma v : mappings) {
            if (v.isReadOnlySharedFile() && !protectedFiles.contains(fileOf(v))) {
                switch (others.isLeased(v) ? Protection.WRITTEN : takeLease(pid, v)) {
                    case SAFE -> protectedFiles.add(fileOf(v));
                    case WRITTEN -> written.add(v.path());
                    case NONE -> withoutLease.add(v.path());
                }
            }
        }
        if (!withoutLease.isEmpty()) {
            written.addAll(findWritten.apply(withoutLease));
        }
        return List.copyOf(written);
    }

    private Protection takeLease(int pid, Vma v) {
        if (v.path().startsWith(SSSD_CACHES)) {
            return Protection.SAFE;
        }
        int fd = MappingFile.open(pid, v);
        if (fd < 0) { // EAGAIN: another process has an exclusive lease
            return fd == -Errno.EAGAIN ? Protection.WRITTEN : Protection.NONE;
        }
        long result = Kernel.call(Nr.FCNTL, fd, F_SETLEASE, F_RDLCK);
        if (Kernel.failed(result)) {
            boolean written = result == -Errno.EAGAIN && !isOnServer(fd);
            Descriptors.close(fd);
            return written ? Protection.WRITTEN : Protection.NONE;
        }
        Kernel.call(Nr.FCNTL, fd, F_SETOWN, 0); // else SIGIO would end this runtime when the file is opened
        synchronized (leases) {
            leases.add(new Lease(fd, v.path(), fileOf(v)));
        }
        return Protection.SAFE;
    }

    private static boolean isOnServer(int fd) {
        NativeMemory status = new NativeMemory(STATFS_BYTES);
        return Kernel.call(Nr.FSTATFS, fd, status.address()) == 0 && NETWORK_FILE_SYSTEMS.contains(status.getLong(0));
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
