package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_DONTNEED;
import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_SEQUENTIAL;
import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;

/**
 * Reads or writes the blocks of one file while the runtime works on the next block. An agent of the user makes the
 * calls, because the runtime's own calls would be exempt from the user's quota. Written blocks bypass the page cache if
 * the file system allows that, and so need no long fsync(2) at the end. Reads use the kernel's read-ahead. At most 64
 * MiB stay in the cache.
 */
final class BlockFile implements AutoCloseable {
    /** Size of each block, except the last one. */
    static final int BLOCK_BYTES = 4 << 20;

    private static final long CACHED_BYTES = 64L << 20;

    /** A file that keeps the disk busy gains nothing from more buffers, and each one costs memory. */
    private static final int STREAM_BUFFERS = 64;

    private final UserAgent agent;
    private final String path;
    private final int fd;
    private final Arena arena = Arena.ofShared();
    private final NativeMemory buffers;
    private final long buffersInAgent;
    private final int bufferCount;
    private final boolean isDirect;
    private Runnable completion = () -> {};
    private int buffersInUse;

    /** A block that uses the first buffer. */
    private long origin;

    /** Opens a file. Nothing else may use the agent until this object is closed. */
    BlockFile(UserAgent agent, String path, int flags, int bufferCount) throws IOException {
        this.agent = agent;
        this.bufferCount = bufferCount;
        buffersInUse = Math.min(bufferCount, STREAM_BUFFERS);
        this.path = path;
        fd = agent.require("opening " + path, Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
        boolean writes = (flags & O_ACCMODE) != O_RDONLY;
        isDirect = agent.call(Nr.FCNTL, fd, F_SETFL, writes ? O_DIRECT : 0) == 0 && writes;
        agent.call(Nr.FADVISE64, fd, 0, 0, POSIX_FADV_SEQUENTIAL);
        String action = "creating the buffers for an image";
        int memory = agent.require(action, Nr.MEMFD_CREATE, "image", 0);
        buffersInAgent = Kernel.check(
                agent.call(Nr.MMAP, 0, (long) bufferCount * BLOCK_BYTES, Vma.READ | Vma.WRITE, MAP_SHARED, memory, 0),
                action);
        try (DescriptorPool pool = new DescriptorPool()) {
            buffers = NativeMemory.ofFile(
                    Path.of("/proc/self/fd/" + pool.add(agent.take(memory))), (long) bufferCount * BLOCK_BYTES, arena);
        }
    }

    /** Returns the memory of a block. Blocks use the buffers in turn. */
    NativeMemory buffer(long block) {
        return buffers.part(offsetOf(block), BLOCK_BYTES);
    }

    private long offsetOf(long block) {
        return (block - origin) % buffersInUse * BLOCK_BYTES;
    }

    int buffersInUse() {
        return buffersInUse;
    }

    /** Lets the later blocks use all buffers. This block keeps its buffer, and all earlier ones must be written. */
    void useAllBuffers(long block) {
        origin = block - offsetOf(block) / BLOCK_BYTES;
        buffersInUse = bufferCount;
    }

    long size() {
        return Kernel.check(agent.call(Nr.LSEEK, fd, 0, SEEK_END), "opening " + path);
    }

    /** Waits for the previous transfer, and starts the next one. The size must consist of whole pages. */
    void start(boolean writes, long block, int bytes) {
        await();
        int nr = writes ? Nr.PWRITE64 : Nr.PREAD64;
        String action = (writes ? "writing " : "reading ") + path;
        long address = buffersInAgent + offsetOf(block);
        long offset = block * BLOCK_BYTES;
        LongSupplier result = agent.begin(nr, fd, address, bytes, offset);
        completion = () -> {
            // After a short write, only another call tells the cause.
            for (long done = Kernel.check(result.getAsLong(), action), more; done < bytes; done += more) {
                more = Kernel.check(agent.call(nr, fd, address + done, bytes - done, offset + done), action);
                if (more == 0) {
                    throw new KernelException(action, Errno.EIO);
                }
            }
            if (!isDirect && (offset + bytes) % CACHED_BYTES == 0) {
                if (writes) {
                    agent.require(action, Nr.FDATASYNC, fd);
                }
                agent.call(Nr.FADVISE64, fd, 0, offset + bytes, POSIX_FADV_DONTNEED);
            }
        };
    }

    /** Waits for the last transfer. */
    void await() {
        Runnable last = completion;
        completion = () -> {};
        last.run();
    }

    /** Waits until all blocks are on the disk. */
    void sync() {
        await();
        agent.require("writing " + path, Nr.FSYNC, fd);
    }

    @Override
    public void close() {
        try {
            await();
        } catch (KernelException unwanted) {
            // The caller has given the file up.
        } finally {
            arena.close();
        }
        agent.call(Nr.MUNMAP, buffersInAgent, (long) bufferCount * BLOCK_BYTES);
        agent.call(Nr.CLOSE, fd);
    }
}
