package org.fulcrum.runtime.mailbox;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR_CLOEXEC_NOFOLLOW;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Creates and empties sparse files. These consist mostly of holes, which use no storage. */
final class SparseFile {
    private static final int PUNCH_HOLE_KEEP_SIZE = 2 | 1;

    private SparseFile() {}

    /** Extends an empty file to the given length by writing only the last byte. */
    static void extend(FileChannel file, long bytes) throws IOException {
        int unusedWritten = file.write(ByteBuffer.allocate(1), bytes - 1);
    }

    /**
     * Frees all memory of a file, but keeps the length of the file (fallocate(2)). Processes that have the file mapped
     * then read zeros.
     */
    static void empty(Path file) throws IOException {
        long bytes = Files.size(file);
        long fd = Kernel.call(
                Nr.OPENAT, AT_FDCWD, NativeMemory.ofString(file.toString()).address(), O_RDWR_CLOEXEC_NOFOLLOW);
        if (Kernel.failed(fd)) {
            throw new IOException("cannot open " + file + ": errno " + -fd);
        }
        try {
            long result = Kernel.call(Nr.FALLOCATE, fd, PUNCH_HOLE_KEEP_SIZE, 0, bytes);
            if (Kernel.failed(result)) {
                throw new IOException("cannot free the memory of " + file + ": errno " + -result);
            }
        } finally {
            Kernel.call(Nr.CLOSE, fd);
        }
    }
}
