package org.fulcrum.runtime.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;

/** Reads and writes files with keys and certificates. Each error names the file. */
final class KeyFiles {
    private static final int MAX_BYTES = 1024 * 1024;

    private KeyFiles() {}

    static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + (Files.exists(file) ? " is not a regular file" : " does not exist"));
        }
        if (!Files.isReadable(file)) {
            throw new IOException(file + " cannot be read: permission denied");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " has more than 1 MiB, so it is no key or certificate");
        }
        return Files.readAllBytes(file);
    }

    /** Reads a file with a private key. Like munge and ssh, refuses a file to which other users have access. */
    static byte[] readSecret(Path file) throws IOException {
        byte[] bytes = read(file);
        if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).endsWith("------")) {
            throw new IOException("other users have access to the key " + file + "; run: chmod 0400 " + file);
        }
        return bytes;
    }

    /**
     * Writes a file with mode 0400. Readers never see a part of the file.
     *
     * @throws FileAlreadyExistsException if the file exists and {@code replace} is false
     */
    static void writeSecret(Path file, byte[] bytes, boolean replace) throws IOException {
        Path target = replace && Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path draft = Files.createTempFile(Files.createDirectories(target.resolveSibling("")), ".key", "");
        try {
            Files.write(draft, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(draft, Set.of(PosixFilePermission.OWNER_READ));
            if (replace) {
                Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.createLink(target, draft);
            }
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Returns a value that changes when the file, its mode or its owner changes. */
    static Map<String, Object> stamp(Path file) {
        try {
            return Files.readAttributes(file, "unix:ino,ctime,size");
        } catch (IOException missing) {
            return Map.of();
        }
    }
}
