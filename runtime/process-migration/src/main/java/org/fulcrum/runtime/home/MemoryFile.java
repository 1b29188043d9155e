package org.fulcrum.runtime.home;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.CallLayout;

/** Creates a file in memory for the deputy, with contents from the host ({@link CallLayout#CREATE_FILE}). */
final class MemoryFile {
    private static final byte[] NAME = {'h', 'o', 's', 't', 0, 0, 0, 0};

    private MemoryFile() {}

    /**
     * Creates the file. Returns its descriptor, with the file position at the beginning, or a negative errno. Never
     * waits.
     */
    static long make(Mirrors mirrors, CallRequest call) {
        Mirror mirror = mirrors.of(call.tid());
        if (mirror == null
                || call.bufferCount() != 1
                || !call.isInput(0)
                || call.length(0) > CallLayout.MAX_FILE_BYTES) {
            return -Errno.EINVAL;
        }
        long at = mirrors.dataAddress(mirror);
        mirrors.memory().write(mirrors.pid(), at, NAME);
        long fd = mirrors.call(mirror, Nr.MEMFD_CREATE, at, call.argument(0));
        if (Kernel.failed(fd)) {
            return fd;
        }
        int length = call.length(0);
        long written = mirrors.memory().writeFrom(mirrors.pid(), at, call.inputAddress(0), length);
        if (written < 0 || mirrors.call(mirror, Nr.PWRITE64, fd, at, length, 0) != length) {
            mirrors.call(mirror, Nr.CLOSE, fd);
            return -Errno.EIO;
        }
        return fd;
    }
}
