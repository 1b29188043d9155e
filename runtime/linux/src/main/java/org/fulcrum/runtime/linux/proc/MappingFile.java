package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK_CLOEXEC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;

/** Reaches the file behind a mapping of another process. */
public final class MappingFile {

    private MappingFile() {}

    /**
     * Returns a descriptor for reading, or a negative errno. /proc/PID/map_files requires CAP_CHECKPOINT_RESTORE
     * (proc(5)). So a runtime without root uses the path, and gets EPERM for a file that has no path.
     */
    public static int open(int pid, Vma mapping) {
        int fd = open(link(pid, mapping).toString());
        return fd == -Errno.EPERM && Kernel.call(Nr.GETEUID) != 0 && isAtItsPath(mapping) ? open(mapping.path()) : fd;
    }

    /** Returns the size of the file in bytes, also if the file was deleted. Does not open the file. */
    public static long size(int pid, Vma mapping) throws IOException {
        return Files.size(mapping.deleted() ? link(pid, mapping) : ProcFs.file(mapping.path()));
    }

    /** Returns the entry in /proc/PID/map_files. The mapping may be a part that {@code GuardPages} has split off. */
    private static Path link(int pid, Vma mapping) {
        Path exact = exactLink(pid, mapping);
        try {
            return Files.notExists(exact, LinkOption.NOFOLLOW_LINKS)
                    ? ProcFs.mappings(pid).stream()
                            .filter(v -> v.overlaps(mapping.start(), mapping.end()) && v.inode() == mapping.inode())
                            .findFirst()
                            .map(whole -> exactLink(pid, whole))
                            .orElse(exact)
                    : exact;
        } catch (IOException ended) {
            return exact;
        }
    }

    private static Path exactLink(int pid, Vma v) {
        return Path.of("/proc/" + pid + "/map_files/" + Long.toHexString(v.start()) + "-" + Long.toHexString(v.end()));
    }

    private static boolean isAtItsPath(Vma mapping) {
        try {
            return Files.getAttribute(Path.of(mapping.path()), "unix:ino").equals(mapping.inode());
        } catch (IOException | InvalidPathException deleted) {
            return false;
        }
    }

    private static int open(String path) {
        NativeMemory name = NativeMemory.ofString(path);
        return (int) Kernel.call(Nr.OPENAT, AT_FDCWD, name.address(), O_NONBLOCK_CLOEXEC, 0);
    }
}
