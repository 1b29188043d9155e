package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.marshal.NestedCalls.MessageDirection;
import org.fulcrum.runtime.linux.proc.MappingQuery;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.jspecify.annotations.Nullable;

/**
 * Converts calls that transfer bytes: reads, writes, and messages without a control block. Not thread-safe: belongs to
 * one {@link CallMarshal}.
 */
final class TransferCalls {
    private static final int MSGHDR_BYTES = 56;

    private final MappingQuery mappings;
    private final RequestFrame frame;
    private final Vectors vectors;
    private final NestedCalls nestedCalls;
    private final CountedBuffers countedBuffers;
    private final NativeMemory header = new NativeMemory(MSGHDR_BYTES);
    private long requestedBytes;
    private long[] pieces = {};

    TransferCalls(
            MappingQuery mappings,
            RequestFrame frame,
            Vectors vectors,
            NestedCalls nestedCalls,
            CountedBuffers countedBuffers) {
        this.mappings = mappings;
        this.frame = frame;
        this.vectors = vectors;
        this.nestedCalls = nestedCalls;
        this.countedBuffers = countedBuffers;
    }

    /** Starts the conversion of a call. Arguments 1 and 2 may be the address and the length of its bytes. */
    void begin(long[] arguments) {
        requestedBytes = arguments[2];
        pieces = new long[] {arguments[1], arguments[2]};
    }

    /**
     * Returns the multi-part transfer whose first part is the call that was built last. Returns null if this call is
     * the whole transfer.
     *
     * @param homeTid tid of the calling thread on the home node
     */
    @Nullable
    LargeTransfer largeTransfer(int homeTid, int nr) {
        if (requestedBytes <= CountedBuffers.MAX_BYTES || !LargeTransfer.isDivisible(nr)) {
            return null;
        }
        return new LargeTransfer(
                homeTid, nr, frame.arguments().clone(), pieces, requestedBytes, new RequestFrame(mappings));
    }

    /**
     * Completes the conversion of a call that may be the first part of a larger transfer. Returns {@code nr}, or
     * {@link CallMarshal#NEEDS_HOME} if the transfer must not be divided.
     */
    long finish(int nr) {
        if (requestedBytes <= CountedBuffers.MAX_BYTES || !LargeTransfer.isDivisible(nr)) {
            return nr;
        }
        frame.addFlags(CallLayout.SHORTENED | (requestedBytes % PAGE_BYTES == 0 ? 0 : CallLayout.ODD_LENGTH));
        return LargeTransfer.equalsItsParts(nr, frame.arguments(), requestedBytes) ? nr : CallMarshal.NEEDS_HOME;
    }

    /** Converts a call with the arguments descriptor, buffer, length. */
    long fromBuffer(int nr) {
        long bytes = countedBuffers.limitBytes(nr, 2, 1, frame.arguments()[1], !LargeTransfer.isWrite(nr));
        return bytes < 0 ? bytes : transfer(nr);
    }

    /**
     * Converts a call with the arguments descriptor, vector, count to a call with the arguments descriptor, buffer,
     * length.
     */
    long fromVector(int nr) {
        long[] arguments = frame.arguments();
        long total = vectors.read(arguments[1], arguments[2]);
        if (total < 0) {
            return total;
        }
        arguments[2] = setPieces(total);
        if (total == 0) {
            // An empty vector does not reach the file. A plain write of 0 bytes would send an empty datagram.
            return CallMarshal.nested(vectorNr(nr), countedBuffers.addUnusable(1));
        }
        arguments[1] = Vectors.firstAddress(pieces);
        long homeNr = transfer(nr);
        markIfJoined(LargeTransfer.isWrite(nr));
        return homeNr;
    }

    /**
     * Converts a preadv2(2) or pwritev2(2) with flags. The call keeps its number, and is never divided: a write with
     * flags may be atomic.
     */
    long fromVectorWithFlags(int nr) {
        long total = vectors.read(frame.arguments()[1], frame.arguments()[2]);
        if (total < 0 || setPieces(total) < total) {
            return CallMarshal.NEEDS_HOME;
        }
        boolean writes = nr == Nr.PWRITEV2;
        int usable = writes ? frame.readable(pieces, (int) total) : frame.writable(pieces, (int) total);
        long failed = nestedCalls.partlyUsable(
                writes ? MessageDirection.SENT : MessageDirection.RECEIVED, pieces, usable, total - usable);
        markIfJoined(writes);
        return CallMarshal.nested(nr, failed);
    }

    private void markIfJoined(boolean writes) {
        if (writes && vectors.hasSeveralParts()) {
            frame.addFlags(CallLayout.JOINED);
        }
    }

    /**
     * Converts a transfer of as many bytes as argument 2 states. If the program can access only the first part of its
     * buffer, the home node gets a buffer with the same limit. Its kernel then transfers the same bytes and returns the
     * same result as for the program itself.
     */
    private long transfer(int nr) {
        boolean writes = LargeTransfer.isWrite(nr);
        int length = (int) frame.arguments()[2];
        if (writes && frame.addGathered(1, pieces, length) == 0) {
            return nr;
        }
        int usable = writes ? frame.readable(pieces, length) : frame.writable(pieces, length);
        if (usable == length) {
            return writes ? CallMarshal.NEEDS_HOME : CallMarshal.nested(nr, frame.addScattered(1, pieces, length));
        }
        if (usable == 0) {
            frame.arguments()[2] = requestedBytes; // no bytes travel, so one call covers the whole length
            return CallMarshal.nested(nr, countedBuffers.addUnusable(1));
        }
        return CallMarshal.nested(
                vectorNr(nr),
                nestedCalls.partlyUsable(
                        writes ? MessageDirection.SENT : MessageDirection.RECEIVED,
                        pieces,
                        usable,
                        requestedBytes - usable));
    }

    private static int vectorNr(int nr) {
        return switch (nr) {
            case Nr.READ -> Nr.READV;
            case Nr.PREAD64 -> Nr.PREADV;
            case Nr.WRITE -> Nr.WRITEV;
            default -> Nr.PWRITEV;
        };
    }

    /** Converts a call with the arguments descriptor, buffer, length, flags, address, pointer to the address length. */
    long receive() {
        long[] arguments = frame.arguments();
        long bytes = countedBuffers.limitBytes(Nr.RECVFROM, 2, 1, arguments[1], true);
        if (bytes < 0) {
            return bytes;
        }
        int length = (int) bytes;
        int usable = frame.writable(pieces, length);
        if (usable > 0 && usable < length) {
            return arguments[4] != 0
                    ? CallMarshal.NEEDS_HOME
                    : CallMarshal.nested(
                            Nr.RECVMSG,
                            nestedCalls.partlyUsableMessage(
                                    MessageDirection.RECEIVED, pieces, usable, requestedBytes - usable));
        }
        long failed = usable < length
                ? countedBuffers.addUnusable(1)
                : frame.addReceived(1, pieces, length, (int) arguments[3]);
        if (failed == 0 && arguments[4] != 0) {
            failed = countedBuffers.addAddress(Nr.RECVFROM, 4, arguments[4], 5, new boolean[arguments.length]);
        }
        return CallMarshal.nested(Nr.RECVFROM, failed);
    }

    /** Converts a call with the arguments descriptor, buffer, length, flags, address, address length. */
    long send() {
        long[] arguments = frame.arguments();
        long bytes = countedBuffers.limitBytes(Nr.SENDTO, 2, 1, arguments[1], false);
        if (bytes < 0) {
            return bytes;
        }
        if (frame.addGathered(1, pieces, (int) bytes) < 0) {
            if (arguments[4] != 0 || bytes < requestedBytes) {
                return CallMarshal.NEEDS_HOME;
            }
            int usable = frame.readable(pieces, (int) bytes);
            return CallMarshal.nested(
                    Nr.SENDMSG, nestedCalls.partlyUsableMessage(MessageDirection.SENT, pieces, usable, bytes - usable));
        }
        if (arguments[4] == 0) {
            return Nr.SENDTO;
        }
        int nameLength = (int) arguments[5];
        return nameLength < 0 || nameLength > NestedCalls.MAX_NAME_BYTES
                ? CallMarshal.NEEDS_HOME
                : CallMarshal.nested(Nr.SENDTO, frame.addInput(4, arguments[4], nameLength));
    }

    /** Stores the locations that the vectors name. Returns how many of the {@code total} bytes this call carries. */
    private long setPieces(long total) {
        requestedBytes = total;
        pieces = vectors.pieces();
        return Math.min(total, CountedBuffers.MAX_BYTES);
    }

    /**
     * Converts a sendmsg(2). Without a control block, the call becomes a sendto(2), which the home node can often
     * execute immediately.
     */
    long sendMessage() {
        long failed = frame.peek(frame.arguments()[1], header, MSGHDR_BYTES);
        if (failed < 0) {
            return failed;
        }
        boolean control = header.getLong(40) != 0;
        if (control || NestedCalls.isInvalid(MessageDirection.SENT, header, 0)) {
            return CallMarshal.nested(Nr.SENDMSG, nestedCalls.message(MessageDirection.SENT));
        }
        long total = vectors.read(header.getLong(16), header.getLong(24));
        if (total < 0) {
            return total;
        }
        long bytes = setPieces(total);
        failed = frame.addGathered(1, pieces, (int) bytes);
        useSendtoArguments(bytes);
        int nameLength = Math.min(header.getInt(8), NestedCalls.MAX_NAME_BYTES); // the kernel ignores the rest
        if (failed == 0 && header.getLong(0) != 0 && nameLength > 0) {
            frame.arguments()[5] = nameLength;
            failed = frame.addInput(4, header.getLong(0), nameLength);
        }
        return failed < 0 ? failed : Nr.SENDTO;
    }

    /**
     * Changes the arguments from descriptor, msghdr, flags to descriptor, buffer, length, flags, address, address
     * length.
     */
    private void useSendtoArguments(long bytes) {
        long[] arguments = frame.arguments();
        arguments[3] = arguments[2];
        arguments[2] = bytes;
        arguments[4] = 0;
        arguments[5] = 0;
    }
}
