package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;

import java.nio.file.Path;
import java.util.Objects;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.files.FileKinds;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.OpenFileCopy;

/**
 * Decides whether a write raises SIGPIPE after it has transferred some bytes. A pipe raises the signal as soon as its
 * last reader is gone (fs/pipe.c). A socket returns the number of bytes, and raises the signal at the next write.
 */
final class PartialWrites {
    private PartialWrites() {}

    /** Returns whether a call that a mirror has just finished has lost the reader of its pipe. */
    static boolean brokePipe(Mirrors mirrors, CallRequest call, long result) {
        boolean writes = call.nr() == Nr.WRITE || call.nr() == Nr.WRITEV || call.nr() == Nr.PWRITEV2;
        if (!writes || call.bufferCount() == 0 || result >= call.length(call.bufferCount() - 1)) {
            return false;
        }
        int fd = (int) call.argument(0);
        // The mirror never takes its SIGPIPE, so the pending signal alone may come from an earlier call.
        return FileKinds.isPipe(Path.of("/proc/" + mirrors.pid() + "/fd/" + fd))
                && (ProcFs.statusMask(
                                        Objects.requireNonNull(mirrors.of(call.tid()))
                                                .localTid(),
                                        "SigPnd")
                                & Signals.bit(SIGPIPE))
                        != 0
                && hasNoReader(mirrors, fd);
    }

    private static boolean hasNoReader(Mirrors mirrors, int fd) {
        try (OpenFileCopy pipe = OpenFileCopy.ofDeputy(mirrors, fd)) {
            return pipe.hasPollError();
        }
    }
}
