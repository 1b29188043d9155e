package org.fulcrum.runtime.linux;

import org.fulcrum.runtime.abi.Nr;

/**
 * Reads the memory of a process through /proc/PID/mem. Unlike {@link RemoteMemory}, this ignores the protection of
 * pages.
 */
public final class ProcessMemoryFile {
    private static final int AT_CWD = -100;
    private static final int O_CLOEXEC = 0x8_0000;

    private ProcessMemoryFile() {}

    /**
     * Copies memory of a process to native memory of this runtime. Stops at the first page that cannot be read, such as
     * a page beyond the end of a mapped file.
     *
     * @return number of bytes, or a negative errno
     */
    public static long read(int pid, long address, long to, long length) {
        NativeMemory path = NativeMemory.ofString("/proc/" + pid + "/mem");
        long fd = Kernel.call(Nr.OPENAT, AT_CWD, path.address(), O_CLOEXEC);
        if (Kernel.failed(fd)) {
            return fd;
        }
        long bytes = Kernel.call(Nr.PREAD64, fd, to, length, address);
        Descriptors.close((int) fd);
        return bytes;
    }
}
