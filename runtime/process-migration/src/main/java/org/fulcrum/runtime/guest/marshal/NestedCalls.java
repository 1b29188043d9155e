package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITALL;

import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Converts calls whose arguments point to structures that contain pointers. Examples are messages (sendmsg(2),
 * recvmmsg(2)), vectors that a plain read or write cannot replace, extended attributes, and some socket options and
 * ioctl(2) requests. Each call becomes a request whose buffers point to one another. Methods return 0 or
 * {@link CallMarshal#NEEDS_HOME}. Not thread-safe: belongs to one {@link CallMarshal}.
 */
final class NestedCalls {
    /** Maximum size of a socket address in bytes: struct sockaddr_storage. */
    static final int MAX_NAME_BYTES = 128;

    /**
     * Maximum size of a forwarded control block in bytes. The home node's kernel sends at most net.core.optmem_max
     * bytes.
     */
    private static final int MAX_CONTROL_BYTES = 128 << 10;

    private static final int MAX_MESSAGES = 1024; // UIO_MAXIOV

    /**
     * Maximum size in bytes of a structure that contains its own size: one page (callers of copy_struct_from_user() in
     * the kernel).
     */
    private static final int MAX_SIZED_BYTES = 4096;

    /** Number of bytes that sched_setattr(2) reads if the size is 0: the first version of its structure. */
    private static final int UNSIZED_BYTES = 48;

    /**
     * Maximum space that a message needs in addition to its data and control block, in bytes. This space contains the
     * header, the address, the vector, and the alignment on the home node.
     */
    private static final int MAX_OVERHEAD_BYTES = 512;

    private static final int MSGHDR_BYTES = 56;
    private static final int MMSGHDR_BYTES = 64;
    private static final int VECTOR_BYTES = 16;
    private static final int NAME = 0;
    private static final int NAME_LENGTH = 8;
    private static final int VECTORS = 16;
    private static final int VECTOR_COUNT = 24;
    private static final int CONTROL = 32;
    private static final int CONTROL_LENGTH = 40;
    private static final int MESSAGE_LENGTH = 56;
    private static final int XATTR_ARGS_BYTES = 16;
    private static final int XATTR_SIZE = 8;
    private static final int IFCONF_BYTES = 16;
    private static final int FILTER_PROGRAM_BYTES = 16;
    private static final int FILTER_INSTRUCTION_BYTES = 8;

    /** Direction in which the bytes of messages travel. */
    enum MessageDirection {
        /** The program sends the bytes. */
        SENT,
        /** The program receives the bytes. */
        RECEIVED
    }

    /** A message of the body: the locations of its bytes, their number, and how many of them the body can access. */
    private record Message(long[] pieces, int length, int usable, boolean shortened) {}

    private final RequestFrame frame;
    private final Vectors vectors;
    private NativeMemory headers = new NativeMemory(4L * MMSGHDR_BYTES);
    private final NativeMemory iovec = new NativeMemory(2 * VECTOR_BYTES);
    private final NativeMemory sizeField = new NativeMemory(Long.BYTES);
    private long carriedBytes;

    NestedCalls(RequestFrame frame, Vectors vectors) {
        this.frame = frame;
        this.vectors = vectors;
    }

    /** Converts a call whose argument 1 is a struct msghdr. */
    long message(MessageDirection way) {
        long failed = frame.peek(frame.arguments()[1], headers, MSGHDR_BYTES);
        return failed < 0 ? failed : messages(way, 1, MSGHDR_BYTES);
    }

    /**
     * Converts a call whose argument 1 is an array of struct mmsghdr, and whose argument 2 is the length of the array.
     * If one request cannot carry all messages, only the first ones are sent or received.
     */
    long messages(MessageDirection way) {
        int count = (int) Math.min(frame.arguments()[2] & 0xffff_ffffL, MAX_MESSAGES);
        if (count == 0) {
            return 0;
        }
        if (headers.size() < (long) count * MMSGHDR_BYTES) {
            headers = new NativeMemory((long) count * MMSGHDR_BYTES);
        }
        long failed = frame.peek(frame.arguments()[1], headers, (long) count * MMSGHDR_BYTES);
        return failed < 0 ? failed : messages(way, count, MMSGHDR_BYTES);
    }

    private long messages(MessageDirection way, int wanted, int stride) {
        Message[] messages = new Message[wanted];
        carriedBytes = 0;
        int count = 0;
        while (count < wanted) {
            long failed = readMessage(way, messages, count, stride);
            if (failed < 0 && count == 0) {
                return failed;
            }
            if (failed < 0) {
                break; // transfer only the earlier messages; the kernel also reports no error then
            }
            count++;
        }
        if (stride == MMSGHDR_BYTES) {
            frame.arguments()[2] = count;
        }
        headers(way, count, stride);
        for (int i = 0; i < count; i++) {
            long failed = addParts(way, messages[i], i * stride, stride);
            if (failed < 0) {
                return failed;
            }
        }
        return 0;
    }

    /** Reads the locations of a message's bytes, and adapts the message's header for the home node. */
    private long readMessage(MessageDirection way, Message[] messages, int index, int stride) {
        int at = index * stride;
        long total = vectors.read(headers.getLong(at + VECTORS), headers.getLong(at + VECTOR_COUNT));
        if (total < 0 || isInvalid(way, headers, at)) {
            return CallMarshal.NEEDS_HOME;
        }
        long requested = total;
        limitLength(at + NAME, at + NAME_LENGTH, MAX_NAME_BYTES);
        long control = headers.getLong(at + CONTROL) == 0 ? 0 : headers.getLong(at + CONTROL_LENGTH);
        if (Long.compareUnsigned(control, MAX_CONTROL_BYTES) > 0) {
            return CallMarshal.NEEDS_HOME;
        }
        if (way == MessageDirection.RECEIVED && index == 0 && (frame.arguments()[flagsAt(stride)] & MSG_WAITALL) == 0) {
            // A smaller buffer is sufficient: a stream may return fewer bytes. The home node checks other sockets.
            total = Math.min(total, CountedBuffers.MAX_BYTES - control - MAX_OVERHEAD_BYTES);
        }
        carriedBytes += total + control + MAX_OVERHEAD_BYTES;
        if (carriedBytes < 0 || carriedBytes > CountedBuffers.MAX_BYTES) {
            // The caller uses this result only for the first message. Otherwise it transfers the earlier messages.
            return CallMarshal.NEEDS_HOME;
        }
        headers.putLong(at + CONTROL_LENGTH, control);
        int length = (int) total;
        int usable = way == MessageDirection.SENT ? length : frame.writable(vectors.pieces(), length);
        headers.putLong(at + VECTOR_COUNT, length == 0 ? 0 : usable < length ? 2 : 1);
        if (stride == MMSGHDR_BYTES) {
            headers.putInt(at + MESSAGE_LENGTH, 0);
        }
        messages[index] = new Message(vectors.pieces(), length, usable, total < requested);
        return 0;
    }

    /** Returns whether the struct msghdr at offset {@code at} has a length that the kernel rejects. */
    static boolean isInvalid(MessageDirection way, NativeMemory header, int at) {
        return header.getLong(at + NAME) != 0 && header.getInt(at + NAME_LENGTH) < 0
                || way == MessageDirection.SENT
                        && header.getLong(at + CONTROL) == 0
                        && header.getLong(at + CONTROL_LENGTH) != 0;
    }

    private static int flagsAt(int stride) {
        return stride == MMSGHDR_BYTES ? 3 : 2;
    }

    private void limitLength(int pointer, int length, int maxBytes) {
        int bytes = headers.getLong(pointer) == 0 ? 0 : Math.min(headers.getInt(length), maxBytes);
        headers.putInt(length, bytes);
    }

    /**
     * Adds buffer 0, which contains the message headers. The home node returns the fields that the kernel changes, but
     * not the pointers.
     */
    private void headers(MessageDirection way, int count, int stride) {
        long at = frame.arguments()[1];
        frame.addBytes(1, headers, count * stride);
        if (way == MessageDirection.SENT && stride == MSGHDR_BYTES) {
            return;
        }
        boolean isArray = stride == MMSGHDR_BYTES;
        long[] changedFields = way == MessageDirection.SENT
                ? new long[] {0, MESSAGE_LENGTH, MESSAGE_LENGTH, 8}
                : new long[] {0, 8, NAME_LENGTH, 4, 0, 28, CONTROL_LENGTH, 12, 0, 4, MESSAGE_LENGTH, 8};
        int words = isArray ? changedFields.length : changedFields.length - 4;
        long[] pieces = new long[words * count];
        for (int i = 0; i < count; i++) {
            for (int w = 0; w < words; w += 2) {
                boolean unusedName = changedFields[w] == NAME_LENGTH && headers.getLong((long) i * stride + NAME) == 0;
                boolean kept = changedFields[w] != 0 && !unusedName;
                pieces[i * words + w] = kept ? at + (long) i * stride + changedFields[w] : 0;
                pieces[i * words + w + 1] = changedFields[w + 1];
            }
        }
        frame.markAsOutput(isArray ? CallLayout.SIZED_BY_RESULT : 0, isArray ? stride : 1, pieces);
    }

    /** Adds the address, the control block and the data of a message. */
    private long addParts(MessageDirection way, Message message, int at, int stride) {
        long failed = addPart(way, headers.getLong(at + NAME), headers.getInt(at + NAME_LENGTH), at + NAME);
        if (failed == 0) {
            failed = addPart(way, headers.getLong(at + CONTROL), headers.getInt(at + CONTROL_LENGTH), at + CONTROL);
        }
        if (failed < 0 || message.length() == 0) {
            return failed;
        }
        int holder = vector(message.usable(), message.length() - message.usable());
        frame.setPointer(0, at + VECTORS);
        if (way == MessageDirection.SENT) {
            failed = frame.addGathered(1, message.pieces(), message.length());
        } else {
            int flags = (int) frame.arguments()[flagsAt(stride)];
            failed = frame.addReceived(1, message.pieces(), message.usable(), flags);
            frame.addFlags(message.shortened() ? CallLayout.SHORTENED : 0);
            if (failed == 0 && stride == MMSGHDR_BYTES) {
                frame.setSizeOffset(at + MESSAGE_LENGTH);
            }
        }
        if (failed == 0) {
            frame.setPointer(holder, 0);
        }
        return failed;
    }

    /**
     * Adds an array of iovecs that replaces the program's array on the home node. The first iovec describes the bytes
     * that the program can access. The home node fills in the address of these bytes. If there are bytes that the
     * program cannot access, a second iovec describes them. Its address is 0, where the home node has no memory either.
     * Returns the index of the array's buffer.
     *
     * @param usable number of bytes that the program can access
     * @param rest number of following bytes that the program cannot access, or 0
     */
    private int vector(int usable, long rest) {
        iovec.putLong(0, 0);
        iovec.putLong(8, usable);
        iovec.putLong(16, 0);
        iovec.putLong(24, rest);
        frame.addBytes(1, iovec, rest == 0 ? VECTOR_BYTES : 2 * VECTOR_BYTES);
        return frame.lastBuffer();
    }

    /**
     * Converts argument 1 to a vector, for a buffer of which the program can access only the first bytes.
     *
     * @param pieces addresses and lengths of the parts of the buffer, alternating
     * @param usable number of bytes that the program can access
     * @param rest number of following bytes that the program cannot access, or 0
     */
    long partlyUsable(MessageDirection way, long[] pieces, int usable, long rest) {
        frame.arguments()[1] = Vectors.firstAddress(pieces);
        frame.arguments()[2] = rest == 0 ? 1 : 2;
        int holder = vector(usable, rest);
        long failed = way == MessageDirection.SENT
                ? frame.addGathered(1, pieces, usable)
                : frame.addScattered(1, pieces, usable);
        if (failed == 0) {
            frame.setPointer(holder, 0);
        }
        return failed;
    }

    /**
     * Converts a recvfrom(2) or sendto(2) without address to a recvmsg(2) or sendmsg(2), for a buffer of which the
     * program can access only the first bytes. The parameters are those of {@link #partlyUsable}.
     */
    long partlyUsableMessage(MessageDirection way, long[] pieces, int usable, long rest) {
        long[] arguments = frame.arguments();
        int flags = (int) arguments[3];
        for (int i = 0; i < MSGHDR_BYTES; i += Long.BYTES) {
            headers.putLong(i, 0);
        }
        headers.putLong(VECTOR_COUNT, 2);
        frame.addBytes(1, headers, MSGHDR_BYTES);
        arguments[2] = flags;
        int holder = vector(usable, rest);
        frame.setPointer(0, VECTORS);
        long failed = way == MessageDirection.SENT
                ? frame.addGathered(1, pieces, usable)
                : frame.addReceived(1, pieces, usable, flags);
        if (failed == 0) {
            frame.setPointer(holder, 0);
        }
        return failed;
    }

    /**
     * Adds the address or control block of a message. When receiving, the program's current bytes travel to the home
     * node and back, so that only bytes written by the kernel change.
     */
    private long addPart(MessageDirection way, long pointer, int length, int at) {
        if (pointer == 0 || length == 0) {
            return 0;
        }
        long failed = way == MessageDirection.SENT
                ? frame.addInput(1, pointer, length)
                : frame.addInputOutput(1, pointer, length);
        if (failed == 0) {
            frame.setPointer(0, at);
        }
        return failed;
    }

    /**
     * Converts a call whose argument 4 is a struct xattr_args, which points to the value of the attribute
     * (setxattrat(2)).
     */
    long attribute(MessageDirection way) {
        long failed = frame.peek(frame.arguments()[4], headers, XATTR_ARGS_BYTES);
        if (failed < 0) {
            return failed;
        }
        if (frame.arguments()[5] != XATTR_ARGS_BYTES) {
            return CallMarshal.NEEDS_HOME;
        }
        long value = headers.getLong(0);
        int length = (int) Math.min(headers.getInt(XATTR_SIZE) & 0xffff_ffffL, CountedBuffers.MAX_BYTES);
        frame.addBytes(4, headers, XATTR_ARGS_BYTES);
        int holder = frame.lastBuffer();
        if (value == 0 || length == 0) {
            return 0;
        }
        if (way == MessageDirection.SENT) {
            failed = frame.addInput(4, value, length);
        } else {
            frame.addOutput(4, value, length, 1);
        }
        frame.setPointer(holder, 0);
        return failed;
    }

    /**
     * Converts a call whose argument 2 is a struct ifconf: a length, and a pointer to a buffer of this length
     * (netdevice(7)).
     */
    long interfaces() {
        long pointer = frame.arguments()[2];
        long failed = frame.peek(pointer, headers, IFCONF_BYTES);
        if (failed < 0) {
            return failed;
        }
        int length = Math.clamp(headers.getInt(0), 0, CountedBuffers.MAX_BYTES);
        long list = headers.getLong(8);
        headers.putInt(0, length);
        frame.addBytes(2, headers, IFCONF_BYTES);
        frame.markAsOutput(0, 1, new long[] {pointer, 4, 0, IFCONF_BYTES - 4});
        if (list != 0 && length > 0) {
            frame.addOutput(2, list, length, 1);
            frame.setSizeOffset(0);
            frame.setPointer(0, 8);
        }
        return 0;
    }

    /**
     * Converts a call whose argument 3 is a struct sock_fprog: a number of instructions, and a pointer to them
     * (socket(7)).
     */
    long filter() {
        if ((int) frame.arguments()[4] != FILTER_PROGRAM_BYTES) {
            return CallMarshal.NEEDS_HOME;
        }
        long failed = frame.peek(frame.arguments()[3], headers, FILTER_PROGRAM_BYTES);
        if (failed < 0) {
            return failed;
        }
        long program = headers.getLong(8);
        frame.addBytes(3, headers, FILTER_PROGRAM_BYTES);
        int holder = frame.lastBuffer();
        if (headers.getShort(0) > 0) {
            failed = frame.addInput(3, program, headers.getShort(0) * FILTER_INSTRUCTION_BYTES);
            frame.setPointer(holder, 8);
        }
        return failed;
    }

    /**
     * Adds argument {@code i}, a structure whose first 32 bits contain the number of bytes after {@code head}. If this
     * number is larger than any kernel accepts, only the head is sent. The home node's kernel then rejects the call.
     */
    long selfSized(int i, long pointer, int head) {
        long failed = frame.peek(pointer, sizeField, Integer.BYTES);
        if (failed < 0) {
            return failed;
        }
        long size = sizeField.getInt(0) & 0xffff_ffffL;
        long bytes = size > MAX_SIZED_BYTES ? head : size == 0 && head == 0 ? UNSIZED_BYTES : head + size;
        return frame.addInputOutput(i, pointer, (int) Math.max(bytes, Integer.BYTES));
    }
}
