package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.sys.DurableFiles;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * The empty file that tells the checkpoint directory from an empty mount point. A missing entry counts as absent only
 * while this file exists. Each node remembers that it has seen the marker, so it marks a directory only once without
 * further proof. Thread-safe.
 */
final class StoreMarker {
    static final String NAME = ".fulcrum-store-1";

    private final Path directory;
    private final Path memory;
    private volatile boolean isRemembered;

    StoreMarker(Path directory, Path stateDirectory) {
        this.directory = directory;
        memory = stateDirectory.resolve("marked-store");
    }

    /** Returns whether the marker exists. Throws {@link KernelException} after an error of the storage. */
    boolean exists(SystemCalls calls) {
        long result = calls.call(Nr.ACCESS, directory + "/" + NAME, 0);
        return result != -Errno.ENOENT && Kernel.check(result, "checking " + directory) == 0;
    }

    /** Creates the marker, if the directory has room. The caller must know that the right storage is mounted. */
    void create(SystemCalls calls) {
        calls.call(
                Nr.CLOSE, calls.call(Nr.OPEN, directory + "/" + NAME, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444));
    }

    /** Returns whether this node has ever seen the marker in this directory. */
    boolean isRemembered() throws IOException {
        if (!isRemembered && Files.exists(memory) && Files.readString(memory).equals(directory + "\n")) {
            isRemembered = true;
        }
        return isRemembered;
    }

    /** Stores that this node has seen the marker. */
    synchronized void remember() throws IOException {
        if (!isRemembered()) {
            isRemembered = true;
            DurableFiles.force(Files.writeString(memory, directory + "\n"));
        }
    }

    /** Returns the error for a directory without the marker. */
    String absence() {
        return "the file " + NAME
                + " is missing, so the storage is probably not mounted; mount it, or for a new directory run `touch "
                + directory + "/" + NAME + "`";
    }
}
