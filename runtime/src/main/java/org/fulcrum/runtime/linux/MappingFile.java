package org.fulcrum.runtime.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.Vma;

/** Opens the file behind a mapping of another process. */
final class MappingFile {
    private static final int AT_CWD = -100;
    private static final int O_NONBLOCK_CLOEXEC = 0x800 | 0x8_0000;

    private MappingFile() {}

    /**
     * Returns a descriptor for reading, or a negative errno. /proc/PID/map_files requires CAP_CHECKPOINT_RESTORE
     * (proc(5)). So a runtime without root uses the path, and gets EPERM for a file that has no path.
     */
    static int open(int pid, Vma mapping) {
        int fd = open("/proc/" + pid + "/map_files/" + Long.toHexString(mapping.start()) + "-"
                + Long.toHexString(mapping.end()));
        return fd == -Errno.EPERM && Kernel.call(Nr.GETEUID) != 0 && isAtItsPath(mapping) ? open(mapping.path()) : fd;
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
        return (int) Kernel.call(Nr.OPENAT, AT_CWD, name.address(), O_NONBLOCK_CLOEXEC, 0);
    }
}
