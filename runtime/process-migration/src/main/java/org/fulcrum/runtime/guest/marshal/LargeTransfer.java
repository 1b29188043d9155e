package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_TRUNC;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITALL;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.TransferRules;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * A read or write that is too large for one forwarded call. The transfer is made in parts, but the program sees a
 * single call. After a complete part, the transfer continues in the same cases in which the kernel would continue.
 * These cases are every write, a read from a regular file or disk, and a receive with MSG_WAITALL. The parts follow one
 * another, so only one thread at a time uses an instance.
 */
public final class LargeTransfer {
    /** Maximum size of one read or write on Linux, in bytes (read(2), NOTES). */
    static final long MAX_TRANSFER_BYTES = 0x7fff_f000L;

    /** Flags of a send that mean the same for a part: MSG_DONTWAIT, MSG_WAITALL, MSG_NOSIGNAL and MSG_MORE. */
    private static final int FLAGS_FOR_EACH_PART = 0x40 | MSG_WAITALL | 0x4000 | 0x8000;

    private final int homeTid;
    private final int nr;
    private final long[] firstArguments;
    private final long[] pieces;
    private final long requestedBytes;
    private final RequestFrame frame;
    private long partBytes;
    private long transferredBytes;
    private long failure;
    private boolean complete;
    private boolean interrupted;

    /**
     * Creates a transfer whose first part is being sent.
     *
     * @param homeTid tid of the calling thread on the home node
     * @param nr READ, WRITE, PREAD64, PWRITE64, SENDTO or RECVFROM
     * @param firstArguments the six arguments of the first part
     * @param pieces locations of the bytes in the body: address, length, address, length, …
     * @param requestedBytes number of bytes that the program requested
     * @param frame frame for the requests of the further parts
     */
    LargeTransfer(int homeTid, int nr, long[] firstArguments, long[] pieces, long requestedBytes, RequestFrame frame) {
        this.homeTid = homeTid;
        this.nr = nr;
        this.firstArguments = firstArguments;
        this.pieces = pieces;
        this.requestedBytes = Math.min(requestedBytes, MAX_TRANSFER_BYTES);
        this.frame = frame;
        partBytes = firstArguments[2];
    }

    /** Returns whether a call with this number can be made in parts. */
    static boolean isDivisible(long nr) {
        return nr == Nr.SENDTO || nr == Nr.RECVFROM || nr == Nr.READ || nr == Nr.PREAD64 || isWrite(nr);
    }

    /**
     * Returns whether the parts of a call have the same effect as the whole call. The home node checks the conditions
     * that depend on the file ({@link CallLayout#SHORTENED}).
     *
     * @param arguments arguments of the first part
     */
    static boolean equalsItsParts(int nr, long[] arguments, long requestedBytes) {
        long fourth = arguments[3];
        return switch (nr) {
            case Nr.PREAD64, Nr.PWRITE64 -> fourth + requestedBytes >= 0; // the kernel rejects an offset that overflows
            case Nr.SENDTO -> ((int) fourth & ~FLAGS_FOR_EACH_PART) == 0;
            case Nr.RECVFROM ->
                !TransferRules.waitsForAll(fourth) || !TransferRules.peeks(nr, arguments) && (fourth & MSG_TRUNC) == 0;
            default -> true;
        };
    }

    /** Returns whether this is the number of write(2) or pwrite(2). */
    static boolean isWrite(long nr) {
        return nr == Nr.WRITE || nr == Nr.PWRITE64;
    }

    /**
     * Handles the result of the part that was sent last.
     *
     * @param flags result flags of {@link CallLayout}
     */
    public void handleResult(long result, int flags) {
        if (result < 0) {
            failure = result;
            complete = true;
            interrupted = (flags & CallLayout.CANCELLED) != 0;
            return;
        }
        transferredBytes += result;
        boolean more = transferredBytes < requestedBytes && mayContinue(flags);
        complete = result < partBytes || !more;
        interrupted = more && (result == partBytes || (flags & CallLayout.PARTLY_DONE) != 0);
    }

    /** Returns whether the transfer was interrupted after some bytes, although more bytes would have followed. */
    public boolean interrupted() {
        return interrupted && transferredBytes > 0;
    }

    private boolean mayContinue(int flags) {
        return switch (nr) {
            case Nr.READ, Nr.PREAD64 -> (flags & CallLayout.FILLS_BUFFERS) != 0;
            case Nr.PWRITE64 -> true;
            default -> TransferRules.transfersAllBytes(nr, firstArguments);
        };
    }

    /** Returns whether no further part follows. */
    public boolean complete() {
        return complete;
    }

    /**
     * Returns the result for the program: the number of transferred bytes, or a negative errno if no bytes were
     * transferred.
     */
    public long result() {
        return transferredBytes > 0 ? transferredBytes : failure;
    }

    /** Returns whether some bytes have been transferred. The call must then not be repeated from its beginning. */
    public boolean hasProgress() {
        return transferredBytes > 0;
    }

    /** Returns the locations for the bytes that the home node returns. */
    public OutBuffers outs() {
        return frame.outs();
    }

    /** Returns the request of the next part, after {@link #buildNextPart}. */
    public RequestFrame frame() {
        return frame;
    }

    /** Builds the request of the next part. Returns the length of its payload, or a negative errno. */
    public long buildNextPart() {
        frame.begin(firstArguments);
        long[] arguments = frame.arguments();
        partBytes = Math.min(requestedBytes - transferredBytes, CountedBuffers.MAX_BYTES);
        if (nr == Nr.SENDTO || nr == Nr.RECVFROM) { // only a stream has further parts, and it needs no address
            arguments[4] = 0;
            arguments[5] = 0;
        }
        if (nr == Nr.PREAD64 || nr == Nr.PWRITE64) {
            arguments[3] += transferredBytes;
        }
        boolean sends = isWrite(nr) || nr == Nr.SENDTO;
        long[] rest = RequestFrame.withoutFirst(pieces, transferredBytes);
        if (!sends || frame.addGathered(1, rest, (int) partBytes) < 0) {
            partBytes = sends ? frame.readable(rest, (int) partBytes) : frame.writable(rest, (int) partBytes);
            long failed =
                    sends ? frame.addGathered(1, rest, (int) partBytes) : frame.addScattered(1, rest, (int) partBytes);
            if (partBytes == 0 || failed < 0) {
                return -Errno.EFAULT;
            }
        }
        frame.addFlags(CallLayout.CONTINUED);
        arguments[1] = Vectors.firstAddress(rest);
        arguments[2] = partBytes;
        return frame.finish(homeTid, nr);
    }
}
