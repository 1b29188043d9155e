package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Set;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds files that are open for writing, where no lease can show this. Compares only paths, because the status of a
 * file on a dead server would block. Thread-safe.
 */
final class FileWriters {
    private FileWriters() {}

    /** Returns those of the paths that any process of this node has open for writing. */
    static Set<String> onNode(Set<String> paths) {
        Set<String> written = new HashSet<>();
        if (!paths.isEmpty()) {
            ProcessHandle.allProcesses().forEach(process -> written.addAll(inProcess((int) process.pid(), paths)));
        }
        return written;
    }

    /** Returns those of the paths that a process has open for writing. */
    static Set<String> inProcess(int pid, Set<String> paths) {
        Set<String> written = new HashSet<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path link : links) {
                paths.stream().filter(path -> writes(link, path)).forEach(written::add);
            }
        } catch (IOException | DirectoryIteratorException ended) {
            // The process has ended, or belongs to another user.
        }
        return written;
    }

    /** The permissions of a descriptor's link show its access mode. */
    private static boolean writes(Path link, String path) {
        try {
            return Files.getPosixFilePermissions(link, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE)
                    && Files.readSymbolicLink(link).equals(ProcFs.file(path));
        } catch (IOException closed) {
            return false;
        }
    }
}
