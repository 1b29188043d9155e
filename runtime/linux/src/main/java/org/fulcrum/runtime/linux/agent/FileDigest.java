package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;

/**
 * A checksum of 64 bits over the bytes of a file. It shows whether a file has changed, but resists no attacker. Holes
 * and zeros give the same value, and the parts may come in any order.
 */
public final class FileDigest {
    /** No file system has smaller holes. */
    private static final int BLOCK_BYTES = 1_024;

    private static final int READ_BYTES = 256 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES).asReadOnlyBuffer();

    private final Checksum high = new CRC32C();
    private final Checksum low = new CRC32();
    private long sum;

    /** Reads the digests of files through one buffer. Used by one thread. */
    public static final class Reader {
        private final NativeMemory buffer = new NativeMemory(READ_BYTES);

        /** Returns the digest of a regular file; empty if the file does not exist. */
        public Optional<String> of(UserAgent agent, String path) {
            try (DescriptorPool pool = new DescriptorPool()) {
                int fd = pool.add(agent.tryRead(path, O_NONBLOCK));
                return fd == -Errno.ENOENT
                        ? Optional.empty()
                        : Optional.of(of((int) Kernel.check(fd, "reading " + path)));
            }
        }

        private String of(int fd) {
            FileDigest digest = new FileDigest();
            long size = FileStatus.of(fd).size();
            for (PageRun run : SharedPages.contentRuns(fd, 0, size)) {
                for (long offset = run.start(); offset < run.end(); offset += READ_BYTES) {
                    long wanted = Math.min(READ_BYTES, run.end() - offset);
                    long got = Kernel.check(
                            Kernel.call(Nr.PREAD64, fd, buffer.address(), wanted, offset), "reading a scratch file");
                    digest.add(offset, buffer.buffer().slice(0, (int) got));
                }
            }
            return digest.value(size);
        }
    }

    /** Adds a part of the file. Its offset must be a multiple of 1,024. */
    public void add(long offset, ByteBuffer bytes) {
        for (int at = 0; at < bytes.limit(); at += BLOCK_BYTES) {
            ByteBuffer block = bytes.slice(at, Math.min(BLOCK_BYTES, bytes.limit() - at));
            int firstDifference = block.mismatch(ZEROS);
            if (firstDifference >= 0 && firstDifference < block.limit()) {
                long checks = check(high, block) << Integer.SIZE | check(low, block);
                sum += mix(checks + mix(offset + at + 1));
            }
        }
    }

    private static long check(Checksum checksum, ByteBuffer block) {
        checksum.reset();
        checksum.update(block.position(0));
        return checksum.getValue();
    }

    /** Spreads each bit over the result, so that the changes of two blocks do not cancel each other. */
    private static long mix(long value) {
        long spread = (value ^ value >>> 32) * 0x9e37_79b9_7f4a_7c15L;
        return (spread ^ spread >>> 29) * 0x9e37_79b9_7f4a_7c15L;
    }

    /** Adds the parts of another digest. */
    public void add(FileDigest other) {
        sum += other.sum;
    }

    /** Returns the digest of a file of this size with the added parts. */
    public String value(long size) {
        return Long.toHexString(sum + mix(size));
    }
}
