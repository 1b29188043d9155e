package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.sys.Kernel;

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
        try (PinnedFile opened = MailboxFile.open(file)) {
            int fd = opened.fd();
            long bytes = opened.status().map(FileStatus::size).orElse(0L);
            long result = fd < 0 ? fd : Kernel.call(Nr.FALLOCATE, fd, PUNCH_HOLE_KEEP_SIZE, 0, bytes);
            if (Kernel.failed(result)) {
                throw new IOException("cannot free the memory of " + file + ": errno " + -result);
            }
        }
    }
}
