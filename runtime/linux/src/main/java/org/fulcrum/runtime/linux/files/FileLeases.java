package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.platform.Vma;

/**
 * Files on which a program holds an exclusive lease (fcntl(2), F_WRLCK), as listed in /proc/locks. Another process that
 * opens such a file, even for reading, breaks the lease and may have to wait until the program releases it.
 *
 * @param files device and inode of each file, as in /proc/locks
 */
public record FileLeases(Set<String> files) {
    private static final int TYPE = 1;
    private static final int ACCESS = 3;
    private static final int FILE = 5;

    /** Returns the files that are leased now. The kernel first waits for a grace period of RCU, about 10 ms. */
    public static FileLeases now() {
        try {
            return of(Files.readString(Path.of("/proc/locks")));
        } catch (IOException none) {
            return new FileLeases(Set.of());
        }
    }

    /** Returns the leased files in the text of /proc/locks. */
    static FileLeases of(String locks) {
        return new FileLeases(locks.lines()
                .map(line -> line.strip().split(" +"))
                .filter(words -> words.length > FILE && words[TYPE].equals("LEASE") && words[ACCESS].equals("WRITE"))
                .map(words -> words[FILE])
                .collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns whether the file of a mapping is leased. */
    public boolean isLeased(Vma v) {
        return files.contains(v.device() + ":" + Long.toUnsignedString(v.inode()));
    }
}
