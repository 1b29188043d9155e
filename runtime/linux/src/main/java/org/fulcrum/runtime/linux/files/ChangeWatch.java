package org.fulcrum.runtime.linux.files;

import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_SETLEASE;
import static org.fulcrum.runtime.abi.FileControl.F_SETSIG;
import static org.fulcrum.runtime.abi.FileControl.F_UNLCK;
import static org.fulcrum.runtime.abi.FileControl.IN_NEW_ONESHOT;
import static org.fulcrum.runtime.abi.FileControl.IN_WRITES;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;

import java.lang.ref.Reference;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Finds out whether local files may have changed, without reading them. Used by one thread. */
public final class ChangeWatch implements AutoCloseable {
    /** Negative if the kernel has refused a further instance. Each file then counts as changed. */
    private final int instance = (int) Kernel.call(Nr.INOTIFY_INIT1, O_CLOEXEC);

    /**
     * Returns whether somebody has written a file, or has closed it for writing, since the previous call for that file.
     * The first call returns true. Writes through a mapping count only when their file is closed; see
     * {@link #mayHaveWriter}.
     */
    public boolean takeChange(int fd) {
        NativeMemory path = NativeMemory.ofString("/proc/self/fd/" + fd);
        try {
            return Kernel.call(
                            Nr.INOTIFY_ADD_WATCH,
                            instance,
                            path.address(),
                            Integer.toUnsignedLong(IN_WRITES | IN_NEW_ONESHOT))
                    != -Errno.EEXIST;
        } finally {
            Reference.reachabilityFence(path);
        }
    }

    /**
     * Returns false if no descriptor and no mapping can write a file. The descriptor must be open only for reading.
     * Delays an opening of the file at the same moment.
     */
    public static boolean mayHaveWriter(int fd) {
        boolean hasLease = Kernel.call(Nr.FCNTL, fd, F_SETSIG, SIGURG) == 0 // SIGIO would end this runtime
                && Kernel.call(Nr.FCNTL, fd, F_SETLEASE, F_RDLCK) == 0;
        Kernel.call(Nr.FCNTL, fd, F_SETLEASE, F_UNLCK);
        return !hasLease;
    }

    @Override
    public void close() {
        if (instance >= 0) {
            Descriptors.close(instance);
        }
    }
}
