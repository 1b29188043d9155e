package org.fulcrum.runtime.home;

import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.Descriptors;
import org.fulcrum.runtime.linux.FileKinds;
import org.fulcrum.runtime.linux.Kernel;
import org.fulcrum.runtime.linux.NativeMemory;
import org.fulcrum.runtime.linux.ProcFs;
import org.fulcrum.runtime.linux.Signals;

/**
 * Decides whether a write raises SIGPIPE after it has transferred some bytes. A pipe raises the signal as soon as its
 * last reader is gone (fs/pipe.c). A socket returns the number of bytes, and raises the signal at the next write.
 */
final class PartialWrites {
    private static final int POLLFD_BYTES = 8;
    private static final int REVENTS = 6;
    private static final int POLLERR = 8;

    private PartialWrites() {}

    /**
     * Returns whether a call that a mirror has just finished has lost the reader of its pipe.
     *
     * @param pid pid of the deputy
     */
    static boolean brokePipe(int pid, CallRequest call, long result) {
        boolean writes = call.nr() == Nr.WRITE || call.nr() == Nr.WRITEV || call.nr() == Nr.PWRITEV2;
        if (!writes || call.bufferCount() == 0 || result >= call.length(call.bufferCount() - 1)) {
            return false;
        }
        int fd = (int) call.argument(0);
        // The mirror never takes its SIGPIPE, so the pending signal alone may come from an earlier call.
        return FileKinds.isPipe(Path.of("/proc/" + pid + "/fd/" + fd))
                && (ProcFs.statusMask(call.tid(), "SigPnd") & Signals.bit(Signals.SIGPIPE)) != 0
                && hasNoReader(pid, fd);
    }

    private static boolean hasNoReader(int pid, int fd) {
        long pidfd = Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (pidfd < 0) {
            return false;
        }
        int copy = Descriptors.copyFromProcess((int) pidfd, fd);
        Descriptors.close((int) pidfd);
        if (copy < 0) {
            return false;
        }
        NativeMemory poll = new NativeMemory(POLLFD_BYTES);
        poll.putInt(0, copy);
        Kernel.call(Nr.POLL, poll.address(), 1, 0);
        Descriptors.close(copy);
        return (poll.getShort(REVENTS) & POLLERR) != 0;
    }
}
