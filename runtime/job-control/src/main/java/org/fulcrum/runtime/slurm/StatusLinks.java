package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Hard links to the status files of keepers, which proxies can read while the runtime is down. Only root can list the
 * directory. Thread-safe.
 */
public record StatusLinks(Path directory) {
    /** Returns a readable link to a file. Removes the links whose files are gone. */
    public synchronized Path publish(Path statusFile) throws IOException {
        Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString("rwx--x--x"));
        try (DirectoryStream<Path> links = Files.newDirectoryStream(directory)) {
            for (Path old : links) {
                if (Files.getAttribute(old, "unix:nlink").equals(1)) {
                    Files.delete(old);
                }
            }
        }
        Path link = directory.resolve(statusFile.getFileName());
        if (Files.notExists(link)) {
            Files.createLink(link, statusFile);
        }
        return Files.setPosixFilePermissions(link, PosixFilePermissions.fromString("rw-r--r--"));
    }
}
