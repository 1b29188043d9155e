package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.OpenFlags.PATH_MAX;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_TRUNC;

import java.util.Arrays;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.proc.MappingQuery;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Builds the frames of forwarded calls, one after another ({@link CallLayout}). Copies input from the body's memory,
 * and notes where output belongs. Methods that can fail return 0, a negative errno for the program, or
 * {@link CallMarshal#NEEDS_HOME}. Input that cannot be read needs the home node: only the kernel knows how many of its
 * bytes the call uses.
 */
public final class RequestFrame {
    private static final int INITIAL_BYTES = 2 * PATH_MAX;
    private static final int USUAL_STRING_BYTES = 256;

    private final ProgramMemory memory;
    private final long[] arguments = new long[6];
    private NativeMemory frame = new NativeMemory(INITIAL_BYTES);
    private NativeMemory input = new NativeMemory(INITIAL_BYTES);
    private OutBuffers outs = new OutBuffers();
    private int bufferCount;
    private long inputBytes;
    private int payloadBytes;

    /**
     * Creates a builder for calls whose buffers are not tested with {@link #writable}.
     *
     * @param bodyPid pid of the process on this node
     */
    public RequestFrame(int bodyPid) {
        memory = new ProgramMemory(bodyPid);
    }

    /** Creates a builder for the calls of the process that a query concerns. */
    RequestFrame(MappingQuery mappings) {
        memory = new ProgramMemory(mappings);
    }

    /** Frees the memory that large calls have needed. The finished frame is lost. */
    public void shrink() {
        frame = frame.shrunkTo(INITIAL_BYTES);
        input = input.shrunkTo(INITIAL_BYTES);
    }

    /** Starts the frame of a call with these six arguments. */
    public void begin(long[] newArguments) {
        outs = new OutBuffers();
        bufferCount = 0;
        inputBytes = 0;
        System.arraycopy(newArguments, 0, arguments, 0, arguments.length);
    }

    /** Returns the arguments that the home node will receive. They may be changed until {@link #finish}. */
    long[] arguments() {
        return arguments;
    }

    /** Returns the locations of the call's output buffers. */
    public OutBuffers outs() {
        return outs;
    }

    /** Returns the finished frame. Its payload begins after the header. */
    public NativeMemory memory() {
        return frame;
    }

    /** Returns the index of the buffer that was added last. */
    int lastBuffer() {
        return bufferCount - 1;
    }

    /** Reads bytes from the body's memory without adding them to the frame. */
    long peek(long pointer, NativeMemory into, long length) {
        return length == 0 || memory.read(pointer, into.address(), length) == 0 ? 0 : CallMarshal.NEEDS_HOME;
    }

    /** Returns how many bytes of a buffer the body can read before it faults. */
    int readable(long[] pieces, int length) {
        return BufferReach.count(pieces, length, (address, bytes) -> false, memory::isReadable);
    }

    /** Returns how many bytes of a buffer the body can write before it faults. */
    int writable(long[] pieces, int length) {
        return BufferReach.count(pieces, length, memory::isWritable, address -> memory.isWritable(address, 1));
    }

    /** Adds input bytes from the body's memory, to which argument {@code i} points. */
    long addInput(int i, long pointer, int length) {
        return addGathered(i, new long[] {pointer, length}, length);
    }

    /** Adds the given bytes as input, to which argument {@code i} points. */
    public void addBytes(int i, NativeMemory bytes, int length) {
        ensureCapacity(inputBytes + length);
        input.copyFrom(inputBytes, bytes.address(), length);
        describeInput(i, length);
    }

    /**
     * Marks the buffer that was added last as output too.
     *
     * @param flags additional buffer flags of {@link CallLayout}
     * @param unit number of bytes per unit of the call's result
     * @param pieces locations in the body's memory: address, length, address, length, …
     */
    void markAsOutput(int flags, int unit, long[] pieces) {
        addFlags(CallLayout.OUT | flags);
        frame.putInt(flagsOffset(bufferCount - 1) + 2, unit);
        outs.addScattered(pieces);
    }

    /** Sets buffer flags of {@link CallLayout} for the buffer that was added last, if there is one. */
    public void addFlags(int flags) {
        if (bufferCount > 0) {
            long at = flagsOffset(bufferCount - 1);
            frame.putShort(at, frame.getShort(at) | flags);
        }
    }

    /**
     * States that an earlier buffer, not an argument, points to the buffer that was added last.
     *
     * @param holder index of the earlier buffer
     * @param offset offset of the pointer in the earlier buffer
     */
    void setPointer(int holder, int offset) {
        long at = flagsOffset(bufferCount - 1);
        frame.putShort(at - 2, holder);
        addFlags(CallLayout.POINTED);
        frame.putInt(at + 10, offset);
    }

    /**
     * Limits the valid bytes of the buffer that was added last. After the call, the first buffer contains the number of
     * valid bytes.
     *
     * @param offset offset of this number in the first buffer
     */
    void setSizeOffset(int offset) {
        long at = flagsOffset(bufferCount - 1);
        frame.putShort(at, frame.getShort(at) & ~CallLayout.SIZED_BY_RESULT | CallLayout.SIZED_BY_WORD);
        frame.putInt(at + 2, offset);
    }

    /**
     * Adds as many input bytes as the program can read, but at most {@code maxBytes}. Argument {@code i} points to
     * them.
     */
    long readable(int i, long pointer, int maxBytes) {
        ensureCapacity(inputBytes + maxBytes);
        int length = 0;
        while (length < maxBytes) {
            int piece = (int) Math.min(PAGE_BYTES - (pointer + length & PAGE_BYTES - 1), maxBytes - length);
            if (memory.read(pointer + length, input.at(inputBytes + length), piece) < 0) {
                break;
            }
            length += piece;
        }
        describeInput(i, length);
        return length == 0 ? CallMarshal.NEEDS_HOME : 0;
    }

    /**
     * Returns the beginning of the first buffer, which contains a string, as Latin-1 text.
     *
     * @param maxLength maximum number of characters
     */
    public String firstString(int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < maxLength && input.getByte(i) != 0; i++) {
            text.append((char) (input.getByte(i) & 0xff));
        }
        return text.toString();
    }

    /**
     * Adds an output buffer to which argument {@code i} points. Returns 0.
     *
     * @param unit number of bytes per unit of the call's result, which limits the valid bytes; 0 if all bytes are valid
     */
    long addOutput(int i, long pointer, int length, int unit) {
        describe(i, unit > 0 ? CallLayout.OUT | CallLayout.SIZED_BY_RESULT : CallLayout.OUT, Math.max(1, unit), length);
        outs.add(pointer, length);
        return 0;
    }

    /**
     * Adds a buffer that is both input and output, to which argument {@code i} points. Only the bytes that the call
     * changes will be written back.
     */
    long addInputOutput(int i, long pointer, int length) {
        return addChangeable(i, pointer, length, false);
    }

    /** Like {@link #addInputOutput}, for a timeout. The kernel ignores a failure to write the remaining time. */
    long addTimeout(int i, long pointer, int length) {
        return addChangeable(i, pointer, length, true);
    }

    private long addChangeable(int i, long pointer, int length, boolean optional) {
        long start = inputBytes;
        long failed = addInput(i, pointer, length);
        if (failed == 0) {
            addFlags(CallLayout.OUT);
            outs.addChangeable(pointer, input.get(start, length), optional);
        }
        return failed;
    }

    /** Adds a null-terminated string to which argument {@code i} points. */
    public long addString(int i, long pointer) {
        ensureCapacity(inputBytes + PATH_MAX);
        int length = 0;
        while (length < PATH_MAX) {
            int piece = (int) Math.min(
                    PAGE_BYTES - (pointer + length & PAGE_BYTES - 1),
                    length == 0 ? USUAL_STRING_BYTES : PATH_MAX - length);
            long failed = memory.read(pointer + length, input.at(inputBytes + length), piece);
            if (failed < 0) {
                return failed;
            }
            for (int end = length + piece; length < end; length++) {
                if (input.getByte(inputBytes + length) == 0) {
                    describeInput(i, length + 1);
                    return 0;
                }
            }
        }
        return -Errno.ENAMETOOLONG;
    }

    /**
     * Adds input bytes for argument {@code i} from several locations.
     *
     * @param pieces address, length, address, length, …
     */
    long addGathered(int i, long[] pieces, int length) {
        ensureCapacity(inputBytes + length);
        long done = 0;
        for (int p = 0; p + 1 < pieces.length && done < length; p += 2) {
            long bytes = Math.min(length - done, pieces[p + 1]);
            if (bytes > 0 && memory.read(pieces[p], input.at(inputBytes + done), bytes) < 0) {
                return CallMarshal.NEEDS_HOME;
            }
            done += bytes;
        }
        describeInput(i, length);
        return 0;
    }

    /**
     * Adds an output buffer for argument {@code i} that is spread over several locations. The call's result is the
     * number of valid bytes. Returns 0.
     */
    public long addScattered(int i, long[] pieces, int length) {
        describe(i, CallLayout.OUT | CallLayout.SIZED_BY_RESULT, 1, length);
        outs.addScattered(pieces);
        return 0;
    }

    /**
     * Adds the output buffer of a received message for argument {@code i}. With MSG_TRUNC, a stream counts the bytes
     * that it discards, but writes nothing. So the program's current bytes travel to the home node and back.
     */
    long addReceived(int i, long[] pieces, int length, int messageFlags) {
        if ((messageFlags & MSG_TRUNC) == 0) {
            return addScattered(i, pieces, length);
        }
        long failed = addGathered(i, pieces, length);
        if (failed == 0) {
            markAsOutput(CallLayout.SIZED_BY_RESULT, 1, pieces);
        }
        return failed;
    }

    /** Returns the locations without their first {@code from} bytes. */
    static long[] withoutFirst(long[] pieces, long from) {
        long skip = from;
        int first = 0;
        while (first + 1 < pieces.length && skip >= pieces[first + 1]) {
            skip -= pieces[first + 1];
            first += 2;
        }
        long[] rest = Arrays.copyOfRange(pieces, first, pieces.length);
        if (rest.length > 0) {
            rest[0] += skip;
            rest[1] -= skip;
        }
        return rest;
    }

    private void describeInput(int i, int length) {
        describe(i, CallLayout.IN, 1, length);
        inputBytes += CallLayout.padded(length);
    }

    private void ensureCapacity(long bytes) {
        if (bytes + Long.BYTES > input.size()) {
            input = input.larger(bytes, inputBytes);
        }
    }

    private static long flagsOffset(int buffer) {
        return FrameHeader.BYTES + CallLayout.BUFFERS + (long) CallLayout.BUFFER_BYTES * buffer + 2;
    }

    private void describe(int argument, int flags, int unit, int length) {
        long at = flagsOffset(bufferCount) - 2;
        if (at + CallLayout.BUFFER_BYTES > frame.size()) {
            frame = frame.larger(at + CallLayout.BUFFER_BYTES, at);
        }
        frame.putShort(at, argument);
        frame.putShort(at + 2, flags);
        frame.putInt(at + 4, unit);
        frame.putLong(at + 8, length);
        bufferCount++;
    }

    /** Completes the frame for call {@code nr} of a thread. Returns the length of its payload. */
    public long finish(int homeTid, int nr) {
        long head = CallLayout.BUFFERS + (long) CallLayout.BUFFER_BYTES * bufferCount;
        long length = head + inputBytes;
        if (FrameHeader.BYTES + length > frame.size()) {
            frame = frame.larger(FrameHeader.BYTES + length, FrameHeader.BYTES + head);
        }
        frame.putInt(FrameHeader.BYTES + CallLayout.TID, homeTid);
        frame.putInt(FrameHeader.BYTES + CallLayout.BUFFER_COUNT, bufferCount);
        frame.putLong(FrameHeader.BYTES + CallLayout.NR, nr);
        for (int i = 0; i < arguments.length; i++) {
            frame.putLong(FrameHeader.BYTES + CallLayout.ARGUMENTS + 8L * i, arguments[i]);
        }
        if (inputBytes > 0) {
            frame.copyFrom(FrameHeader.BYTES + head, input.address(), inputBytes);
        }
        payloadBytes = (int) length;
        return length;
    }

    /** Returns the payload length of the frame that was finished last. */
    public int length() {
        return payloadBytes;
    }
}
