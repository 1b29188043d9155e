package org.fulcrum.runtime.linux;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.Vma;

/** Maps files of this node into a body while its program runs. All methods must run on the body's tracer thread. */
public final class BodyMappings {
    private static final int MAP_PRIVATE = 2;
    private static final int MAP_TYPE = 0xf;
    private static final int MAP_FIXED = 0x10;
    private static final int MAP_ANONYMOUS = 0x20;
    private static final int MAP_NORESERVE = 0x4000;
    private static final long MAP_FIXED_NOREPLACE = 0x10_0000;
    private static final int AT_CWD = -100;
    private static final int O_CLOEXEC = 0x8_0000;

    private final Body body;
    private final RemoteMemory memory = new RemoteMemory();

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
     * Maps a file of this node into the body.
     *
     * @param arguments arguments of mmap(2); the file is mapped exactly at the given address
     * @return the address, or a negative errno
     */
    public long mapFile(String path, long[] arguments) {
        Injection.Payload payload = body.process().injection().new Payload();
        long at = payload.add((path + "\0").getBytes(StandardCharsets.ISO_8859_1));
        payload.write();
        long fd = body.callByCourier(Nr.OPENAT, new long[] {AT_CWD, at, O_CLOEXEC, 0});
        if (Kernel.failed(fd)) {
            return fd;
        }
        long flags = arguments[3] & ~MAP_FIXED_NOREPLACE | MAP_FIXED;
        long mapped = body.callByCourier(
                Nr.MMAP, new long[] {arguments[0], arguments[1], arguments[2], flags, fd, arguments[5]});
        long unusedResult = body.callByCourier(Nr.CLOSE, new long[] {fd});
        return mapped;
    }

    /**
     * Maps writable memory that will receive the contents of a file. Takes the arguments and returns the result of
     * {@link #mapFile}.
     */
    public long mapMemory(long[] arguments) {
        long flags = arguments[3] & ~(MAP_FIXED_NOREPLACE | MAP_TYPE) | MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
        return body.callByCourier(Nr.MMAP, new long[] {arguments[0], arguments[1], Vma.READ | Vma.WRITE, flags, -1, 0});
    }

    /**
     * Gives memory the protection that the program has requested. Takes the arguments and returns the result of
     * {@link #mapFile}.
     */
    public long protect(long[] arguments) {
        long result = body.callByCourier(Nr.MPROTECT, Arrays.copyOf(arguments, 3));
        return Kernel.failed(result) ? result : arguments[0];
    }

    /** Writes a part of a file into the memory of {@link #mapMemory}. Returns 0 or a negative errno. */
    public long write(long address, byte[] part) {
        try {
            memory.write(body.localPid(), address, part);
            return 0;
        } catch (KernelException unmapped) {
            return -Errno.EFAULT;
        }
    }
}
