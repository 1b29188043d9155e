package org.fulcrum.runtime.linux.sys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** Unpacks the C programs and libraries that are stored in this jar. Thread-safe. */
public final class NativePrograms {
    private NativePrograms() {}

    /**
     * Unpacks a program.
     *
     * @param directory target directory, created if missing
     * @return the program's path
     */
    public static Path unpack(String name, Path directory) throws IOException {
        return unpack(name, directory, "rwxr-xr-x");
    }

    /**
     * Unpacks a file that is not a program, such as a header or a library.
     *
     * @param directory target directory, created if missing
     * @return the file's path
     */
    public static Path unpackFile(String name, Path directory) throws IOException {
        return unpack(name, directory, "rw-r--r--");
    }

    /**
     * Returns the first of these directories from which the kernel executes files. Creates missing directories. Not
     * every directory is suitable: Debian and Ubuntu, for example, mount {@code /run} with {@code noexec}.
     *
     * @throws IOException if no directory is suitable; the message gives the reason for each directory
     */
    public static Path executableDirectory(List<Path> candidates) throws IOException {
        List<String> reasons = new ArrayList<>();
        for (Path directory : candidates) {
            try {
                Files.createDirectories(directory);
                if (executes(directory)) {
                    return directory;
                }
                reasons.add(directory + " is mounted with noexec");
            } catch (IOException unusable) {
                reasons.add(directory + " cannot be written to: " + unusable);
            }
        }
        throw new IOException("no directory for programs: " + String.join("; ", reasons));
    }

    /**
     * Returns whether files in a directory can be executed. The test uses access(2), which respects the mount options.
     */
    private static boolean executes(Path directory) throws IOException {
        Path trial = Files.createTempFile(
                directory,
                "trial",
                "",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            return Files.isExecutable(trial);
        } finally {
            Files.delete(trial);
        }
    }

    private static Path unpack(String name, Path directory, String permissions) throws IOException {
        Files.createDirectories(directory);
        Path target = directory.resolve(name);
        try (InputStream in = NativePrograms.class.getResourceAsStream("/native/x86_64/" + name)) {
            if (in == null) {
                throw new IOException("this build lacks " + name);
            }
            Path fresh = Files.createTempFile(directory, name, ".new");
            Files.copy(in, fresh, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(permissions));
            Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        return target;
    }
}
