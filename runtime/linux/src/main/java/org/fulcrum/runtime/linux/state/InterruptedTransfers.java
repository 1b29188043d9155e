package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.FileControl.SPLICE_F_NONBLOCK;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.TransferRules;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Computes the rest of reads and writes that were interrupted because their thread was stopped. The kernel ends such a
 * call after the bytes transferred so far, and few programs check for a partial result (write(2), send(2)). The thread
 * therefore transfers the rest in a frame of {@link CallFrames}, and the program sees the result of the whole transfer.
 * Confined to the tracer thread.
 */
final class InterruptedTransfers {
    private static final long CURRENT_POSITION = -1;
    private static final int VECTOR_BYTES = 16;
    private static final int MAX_VECTORS = 1024;
    private static final int MAX_MESSAGES = 1024;

    // Sizes of struct msghdr and struct mmsghdr, and offsets of their fields.
    private static final int MESSAGE_BYTES = 56;
    private static final int MULTI_MESSAGE_BYTES = 64;
    private static final int MESSAGE_NAME = 0;
    private static final int MESSAGE_VECTORS = 16;
    private static final int MESSAGE_COUNT = 24;
    private static final int MESSAGE_CONTROL = 32;
    private static final int MESSAGE_CONTROL_LENGTH = 40;
    private static final int MESSAGE_LENGTH = 56;

    private final TracedProcess process;
    private final FinishCodeRegion region;
    private final CallFrames frames;

    InterruptedTransfers(TracedProcess process, FinishCodeRegion region, CallFrames frames) {
        this.process = process;
        this.region = region;
        this.frames = frames;
    }

    /** Returns whether a thread's last call transferred some bytes or messages, possibly all that were requested. */
    static boolean hasTransferred(Registers r) {
        return r.rax() > 0 && (AwaitedAmount.isTransfer((int) r.origRax()) || r.origRax() == Nr.GETRANDOM);
    }

    /**
     * Returns the registers of a thread that has a frame, with the arguments for the rest of its transfer. Empty if the
     * transfer is complete or cannot continue.
     *
     * @param stopped registers directly after the interrupted call
     * @param awaited the {@link AwaitedAmount} of the call, which must be larger than its result
     */
    Optional<Registers> rest(Registers stopped, long awaited) {
        if (stopped.origRax() == Nr.RECVMSG
                && read(stopped.argument(1), MESSAGE_BYTES).getLong(MESSAGE_CONTROL) != 0) {
            // The call has overwritten the size of its control buffer, so a second call would lose control data.
            return Optional.empty();
        }
        if (TransferRules.peeks((int) stopped.origRax(), stopped.arguments())) {
            return frames.enter(stopped, stopped); // the bytes are still in the socket, so the whole call is repeated
        }
        long done = stopped.rax();
        Optional<Registers> rest = switch ((int) stopped.origRax()) {
            case Nr.READV, Nr.WRITEV, Nr.PREADV, Nr.PWRITEV, Nr.PREADV2, Nr.PWRITEV2 -> restOfVectors(stopped, awaited);
            case Nr.SENDMSG, Nr.RECVMSG -> restOfMessage(stopped, awaited);
            case Nr.SENDMMSG, Nr.RECVMMSG -> restOfMessages(stopped);
            case Nr.SENDFILE -> restOfCount(stopped, 3, awaited);
            // The first call would not have waited for more bytes in the pipe either.
            case Nr.SPLICE -> restOfCount(stopped, 4, awaited).map(r -> with(r, 5, r.argument(5) | SPLICE_F_NONBLOCK));
            case Nr.GETRANDOM -> restOfCount(stopped, 1, awaited).map(r -> with(r, 0, r.argument(0) + done));
            default -> restOfCount(stopped, 2, awaited).map(r -> with(r, 1, r.argument(1) + done));
        };
        rest.ifPresent(r -> {
            CallFrames.addToResult(r, done);
            if (hasFileOffset(r)) {
                r.argument(3, r.argument(3) + done);
            }
        });
        return rest;
    }

    private static boolean hasFileOffset(Registers r) {
        return switch ((int) r.origRax()) {
            case Nr.PREAD64, Nr.PWRITE64, Nr.PREADV, Nr.PWRITEV -> true;
            case Nr.PREADV2, Nr.PWRITEV2 -> r.argument(3) != CURRENT_POSITION;
            default -> false;
        };
    }

    /** Returns the rest of a call that has the requested amount in the argument {@code index}. */
    private Optional<Registers> restOfCount(Registers stopped, int index, long awaited) {
        long left = Math.min(stopped.argument(index), awaited) - stopped.rax();
        return left <= 0 ? Optional.empty() : frames.enter(stopped, stopped).map(r -> with(r, index, left));
    }

    private Optional<Registers> restOfVectors(Registers stopped, long awaited) {
        byte[] vectors = vectorsBetween(stopped.argument(1), stopped.argument(2), stopped.rax(), awaited);
        if (vectors.length == 0) {
            return Optional.empty();
        }
        return frames.enter(stopped, stopped)
                .map(r -> with(with(r, 1, region.storeVectors(vectors)), 2, vectors.length / VECTOR_BYTES));
    }

    private Optional<Registers> restOfMessage(Registers stopped, long awaited) {
        byte[] bytes = process.memory().read(process.pid(), stopped.argument(1), MESSAGE_BYTES);
        ByteBuffer message = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        byte[] vectors = vectorsBetween(
                message.getLong(MESSAGE_VECTORS), message.getLong(MESSAGE_COUNT), stopped.rax(), awaited);
        if (vectors.length == 0) {
            return Optional.empty();
        }
        if (stopped.origRax() == Nr.RECVMSG) {
            message.putLong(MESSAGE_NAME, 0);
        }
        message.putLong(MESSAGE_CONTROL, 0).putLong(MESSAGE_CONTROL_LENGTH, 0);
        return frames.enter(stopped, stopped).map(r -> {
            message.putLong(MESSAGE_VECTORS, region.storeVectors(vectors));
            message.putLong(MESSAGE_COUNT, vectors.length / VECTOR_BYTES);
            return with(r, 1, frames.storeStructure(r, bytes));
        });
    }

    private Optional<Registers> restOfMessages(Registers stopped) {
        long next = stopped.argument(1) + stopped.rax() * MULTI_MESSAGE_BYTES;
        if (stopped.origRax() == Nr.SENDMMSG && !isSentCompletely(next - MULTI_MESSAGE_BYTES)) {
            return Optional.empty(); // further messages would leave a gap in the stream
        }
        long requested = Integer.toUnsignedLong((int) stopped.argument(2));
        return restOfCount(stopped, 2, Math.min(requested, MAX_MESSAGES)).map(r -> with(r, 1, next));
    }

    private boolean isSentCompletely(long address) {
        ByteBuffer message = read(address, MULTI_MESSAGE_BYTES);
        long sent = message.getInt(MESSAGE_LENGTH);
        return vectorsBetween(message.getLong(MESSAGE_VECTORS), message.getLong(MESSAGE_COUNT), sent, AwaitedAmount.ALL)
                        .length
                == 0;
    }

    /** Returns iovecs for the bytes {@code from} to {@code to} of the data that an array of iovecs describes. */
    private byte[] vectorsBetween(long address, long count, long from, long to) {
        ByteBuffer all = read(address, Math.clamp(count, 0, MAX_VECTORS) * VECTOR_BYTES);
        ByteBuffer part = ByteBuffer.allocate(all.capacity()).order(ByteOrder.LITTLE_ENDIAN);
        long position = 0;
        while (all.hasRemaining()) {
            long base = all.getLong();
            long length = all.getLong();
            long first = Math.max(position, from);
            long end = Math.min(position + length, to);
            if (first < end) {
                part.putLong(base + first - position).putLong(end - first);
            }
            position += length;
        }
        return Arrays.copyOf(part.array(), part.position());
    }

    private static Registers with(Registers r, int argument, long value) {
        r.argument(argument, value);
        return r;
    }

    private ByteBuffer read(long address, int length) {
        byte[] bytes = length == 0 ? new byte[0] : process.memory().read(process.pid(), address, length);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
