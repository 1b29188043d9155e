package org.fulcrum.runtime.precopy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.crypto.Fingerprints;
import org.fulcrum.runtime.linux.crypto.Fingerprints.Fingerprint;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.memory.RemainingPages;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * Knows which blocks of a file in memory, or of a scratch file, the target has. Page tables show neither a write(2) to
 * such a file nor the writes of a process that has ended. So a scan reads the whole file, and compares fingerprints.
 * Used by one thread.
 */
public final class SharedMemory implements AutoCloseable {
    static final int BLOCK_BYTES = 64 << 10;

    private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocateDirect((int) PAGE_BYTES);

    private final int fd;
    private final Target target;
    private final Fingerprints fingerprints = new Fingerprints();
    private final NativeMemory block = new NativeMemory(BLOCK_BYTES);
    private final NavigableMap<Long, Fingerprint> sentByOffset = new TreeMap<>();
    private PageRuns unsent = PageRuns.NONE;
    private long size;

    /** Whether the target has all blocks of the last scan. */
    private boolean isSent;

    /** The copy of the file. */
    public interface Target {
        /** Announces writes. */
        void begin() throws IOException;

        /** Stores bytes at an offset. */
        void write(long offset, ByteBuffer bytes) throws IOException;

        /** Sets the size, after the writes. */
        void end(long size) throws IOException;

        /** Receives each block that is sent, including its empty pages. */
        default void noteBlock(long offset, ByteBuffer bytes) {}

        /**
         * Returns false if the file has not changed since the previous call. The answer must be certain if the job is
         * frozen.
         */
        default boolean takeChange(boolean isFrozen) {
            return true;
        }
    }

    /** Receives the number of bytes that a round has dealt with. Returns false if the round must end. */
    interface Progress {
        boolean continues(long bytes) throws IOException;
    }

    /** Takes over a descriptor for reading, whose offset nobody else uses. */
    public SharedMemory(int fd, Target target) {
        this.fd = fd;
        this.target = target;
    }

    /** Returns whether this node can compute fingerprints fast enough. */
    public static boolean isSupported() {
        return LibCryptoProvider.isInstalled();
    }

    /** Finds the blocks that the target lacks, and returns their size. */
    long scan() {
        return scan(false);
    }

    private long scan(boolean isFrozen) {
        if (!target.takeChange(isFrozen) && isSent) {
            unsent = PageRuns.NONE;
            return 0;
        }
        isSent = false;
        size = FileStatus.of(fd).size();
        sentByOffset.tailMap(size, true).clear();
        Set<Long> offsets = new TreeSet<>(sentByOffset.keySet()); // a sent block may have become a hole
        for (PageRun run : SharedPages.contentRuns(fd, 0, size)) {
            for (long offset = run.start() & -BLOCK_BYTES; offset < run.end(); offset += BLOCK_BYTES) {
                offsets.add(offset);
            }
        }
        PageRuns.Builder changed = new PageRuns.Builder();
        for (long offset : offsets) {
            Fingerprint sent = sentByOffset.get(offset);
            if (sent == null || !sent.equals(fingerprints.of(block.address(), read(offset)))) {
                changed.add(offset, offset + BLOCK_BYTES);
            }
        }
        unsent = changed.build();
        return unsent.bytes();
    }

    /** Returns the size that the last scan has found. */
    long unsentBytes() {
        return unsent.bytes();
    }

    /** Reads a block as far as the last scan saw the file. Bytes that were cut off meanwhile count as zero. */
    private int read(long offset) {
        int length = (int) Math.min(BLOCK_BYTES, size - offset);
        long got = Kernel.check(Kernel.call(Nr.PREAD64, fd, block.address(), length, offset), "reading shared memory");
        block.clear(got, BLOCK_BYTES - got);
        return length;
    }

    /** Sends the blocks of the last scan. */
    void send(Progress progress) throws IOException {
        target.begin();
        RemainingPages blocks = new RemainingPages(unsent);
        while (!blocks.isEmpty() && progress.continues(BLOCK_BYTES)) {
            sendBlock(blocks.take(BLOCK_BYTES).start());
        }
        target.end(size);
        isSent = blocks.isEmpty();
    }

    /** A new block is sent without its empty pages, so that holes stay holes. */
    private void sendBlock(long offset) throws IOException {
        int length = read(offset);
        boolean isNew = sentByOffset.put(offset, fingerprints.of(block.address(), length)) == null;
        ByteBuffer bytes = block.buffer();
        target.noteBlock(offset, bytes.slice(0, length));
        int from = 0;
        for (int page = 0; isNew && page < length; page += (int) PAGE_BYTES) {
            if (bytes.slice(page, (int) PAGE_BYTES).equals(ZERO_PAGE)) {
                write(offset, from, page);
                from = page + (int) PAGE_BYTES;
            }
        }
        write(offset, from, length);
    }

    private void write(long offset, int from, int to) throws IOException {
        if (from < to) {
            target.write(offset + from, block.buffer().slice(from, to - from));
        }
    }

    /** Makes the copy equal to the file. No process may write to the file any more. */
    public void complete() throws IOException {
        scan(true);
        send(_ -> true);
    }

    @Override
    public void close() {
        Descriptors.close(fd);
    }
}
