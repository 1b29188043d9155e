package org.fulcrum.runtime.linux.sys;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Changes of files that survive a cut in power. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Waits until a file or directory is on the disk. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /** Renames a draft within its directory. After a cut in power, the file has its old or its new content. */
    public static void replace(Path draft, Path file) throws IOException {
        force(draft);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        force(file.resolveSibling(""));
    }
}
