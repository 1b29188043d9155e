package org.fulcrum.runtime.linux.body;

import static org.fulcrum.runtime.abi.MapFlags.MAP_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_NOREPLACE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.OpenFlags.MFD_CLOEXEC;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.memory.FileCopies;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.Injection;

/** Maps files of this node into a body while its program runs. All methods must run on the body's tracer thread. */
public final class BodyMappings {

    private final Body body;

    /** Creates the mappings of one body. */
    public BodyMappings(Body body) {
        this.body = body;
    }

    /**
     * Reserves addresses in the body, so that a file can be mapped there.
     *
     * @param hint address that the program prefers; 0 if there is none
     * @param flags additional flags of mmap(2)
     * @return the first address, or a negative errno
     */
    public long reserveAddresses(long hint, long length, int flags) {
        return body.callByCourier(
                Nr.MMAP, new long[] {hint, length, 0, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | flags, -1, 0});
    }

    /** Releases reserved addresses. */
    public void releaseAddresses(long address, long length) {
        long unusedResult = body.callByCourier(Nr.MUNMAP, new long[] {address, length});
    }

    /**
     * Creates a file in memory that stands for a file of the home node. Unlike anonymous memory, a mapping of this copy
     * keeps its contents after MADV_DONTNEED.
     *
     * @param bytes size of the copy; only the parts that are written use memory
     * @return the descriptor in the body, or a negative errno
     */
    public long createCopy(String path, long bytes) {
        long name = FileCopies.writeName(body.process(), path);
        long fd = body.callByCourier(Nr.MEMFD_CREATE, new long[] {name, MFD_CLOEXEC});
        if (!Kernel.failed(fd) && Kernel.failed(write(fd, bytes - 1, new byte[1]))) {
            close(fd);
            return -Errno.ENOMEM;
        }
        return fd;
    }

    /** Lets the body write a part of a copy, with its own rights and its own memory. Returns 0 or a negative errno. */
    public long write(long fd, long offset, byte[] part) {
        long written = body.callByCourier(Nr.PWRITE64, new long[] {fd, store(part), part.length, offset});
        return written == part.length ? 0 : -Errno.ENOMEM;
    }

    /**
     * Maps an open file into the body.
     *
     * @param arguments arguments of mmap(2); the file is mapped exactly at the given address
     * @return the address, or a negative errno
     */
    public long map(long fd, long[] arguments) {
        long flags = arguments[3] & ~MAP_FIXED_NOREPLACE | MAP_FIXED;
        return body.callByCourier(
                Nr.MMAP, new long[] {arguments[0], arguments[1], arguments[2], flags, fd, arguments[5]});
    }

    /** Closes a descriptor of the body. */
    public void close(long fd) {
        long unusedResult = body.callByCourier(Nr.CLOSE, new long[] {fd});
    }

    /** Writes bytes into the body, and returns their address. */
    private long store(byte[] bytes) {
        Injection.Payload payload = body.process().injection().new Payload();
        long at = payload.add(bytes);
        payload.write();
        return at;
    }
}
