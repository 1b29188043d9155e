package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;

/**
 * Reads the kernel's small files, such as those in /proc. A missing file gives an empty text, and a long file is
 * truncated at 64 KiB. Reading these files is most of the work of an idle node. So reading a file takes only four
 * system calls: open, read, read the end, close. Thread-safe.
 */
public final class KernelFiles {
    /** Size at which a file is truncated. */
    public static final int MAX_BYTES = 64 * 1024;

    private static final int FIRST_BYTES = 4096;

    /** Max length of a path in bytes, including the zero at its end (PATH_MAX). */
    private static final int PATH_BYTES = 4096;

    private static final ThreadLocal<NativeMemory> BUFFER =
            ThreadLocal.withInitial(() -> new NativeMemory(PATH_BYTES + FIRST_BYTES));

    private KernelFiles() {}

    public static String read(Path file) {
        return new String(bytes(file), StandardCharsets.UTF_8);
    }

    public static byte[] bytes(Path file) {
        byte[] path = (file + "\0").getBytes(StandardCharsets.UTF_8);
        if (path.length > PATH_BYTES) {
            return new byte[0];
        }
        NativeMemory buffer = BUFFER.get();
        buffer.put(0, path, 0, path.length);
        int fd = (int) Kernel.call(Nr.OPENAT, AT_FDCWD, buffer.address(), O_CLOEXEC, 0);
        if (fd < 0) {
            return new byte[0];
        }
        int length = 0;
        long got = 1;
        while (got > 0 && length < MAX_BYTES) {
            if (PATH_BYTES + length == buffer.size()) {
                NativeMemory full = new NativeMemory(PATH_BYTES + MAX_BYTES);
                full.copyFrom(0, buffer.address(), buffer.size());
                buffer = full;
                BUFFER.set(full);
            }
            got = Kernel.call(Nr.READ, fd, buffer.at(PATH_BYTES + length), buffer.size() - PATH_BYTES - length);
            length += (int) Math.max(0, got);
        }
        Descriptors.close(fd);
        return buffer.get(PATH_BYTES, length);
    }
}
