package org.fulcrum.postal.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Builds frames one after the other: call the put methods, then {@link #frame}. The buffer has free space for the
 * header before the payload. So both are sent in one write, without another copy. The buffer grows up to a limit. Not
 * thread-safe.
 */
public final class FrameWriter {
    private static final int INITIAL_BYTES = 256;

    private final int maxFrameBytes;
    private ByteBuffer buffer;

    /**
     * Creates an empty writer.
     *
     * @param maxFrameBytes max payload length, in bytes
     */
    public FrameWriter(int maxFrameBytes) {
        if (maxFrameBytes < 0 || maxFrameBytes > Integer.MAX_VALUE - FrameHeader.BYTES) {
            throw new IllegalArgumentException("invalid frame limit: " + maxFrameBytes + " bytes");
        }
        this.maxFrameBytes = maxFrameBytes;
        buffer = allocate(FrameHeader.BYTES + Math.min(INITIAL_BYTES, maxFrameBytes));
        reset();
    }

    /** Removes all fields. The next payload uses the same buffer. */
    public FrameWriter reset() {
        buffer.clear().position(FrameHeader.BYTES);
        return this;
    }

    /** Returns the current payload length in bytes. */
    public int length() {
        return buffer.position() - FrameHeader.BYTES;
    }

    /** Appends one byte, 0 to 255. */
    public FrameWriter putU8(int value) {
        checkRange(value, 0xFF);
        ensureSpace(Byte.BYTES).put((byte) value);
        return this;
    }

    /** Appends one byte: 1 for true, 0 for false. */
    public FrameWriter putBoolean(boolean value) {
        return putU8(value ? 1 : 0);
    }

    /** Appends two bytes, 0 to 65535. */
    public FrameWriter putU16(int value) {
        checkRange(value, 0xFFFF);
        ensureSpace(Short.BYTES).putShort((short) value);
        return this;
    }

    /** Appends a number of four bytes. */
    public FrameWriter putInt(int value) {
        ensureSpace(Integer.BYTES).putInt(value);
        return this;
    }

    /** Appends a number of eight bytes. */
    public FrameWriter putLong(long value) {
        ensureSpace(Long.BYTES).putLong(value);
        return this;
    }

    /** Appends a length of four bytes, then the whole array. */
    public FrameWriter putBytes(byte[] value) {
        return putBytes(value, 0, value.length);
    }

    /** Appends a length of four bytes, then a part of the array. */
    public FrameWriter putBytes(byte[] value, int offset, int length) {
        ensureSpace(Integer.BYTES + (long) length).putInt(length).put(value, offset, length);
        return this;
    }

    /** Appends a length of four bytes, then the buffer's remaining bytes. Moves the buffer's position to its limit. */
    public FrameWriter putBytes(ByteBuffer value) {
        ensureSpace(Integer.BYTES + (long) value.remaining())
                .putInt(value.remaining())
                .put(value);
        return this;
    }

    /** Appends the payload of another writer, in the format of {@link #putBytes(byte[])}. */
    public FrameWriter putBytes(FrameWriter other) {
        return putBytes(other.buffer.slice(FrameHeader.BYTES, other.length()));
    }

    /** Makes room for this many more bytes at once. */
    public FrameWriter reserve(long bytes) {
        ensureSpace(Math.min(bytes, maxFrameBytes - length()));
        return this;
    }

    /** Appends text in UTF-8, in the format of {@link #putBytes(byte[])}. */
    public FrameWriter putString(String value) {
        return putBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the complete frame, header and payload, ready to be written to a channel.
     *
     * @return a view of this writer's buffer, valid until the next call of {@link #reset} or of a put method
     */
    public ByteBuffer frame(int type, long sequence) {
        ByteBuffer frame = buffer.duplicate().flip();
        new FrameHeader(type, length(), sequence).encode(frame);
        return frame.rewind();
    }

    /** Returns a copy of the payload without the header. */
    public byte[] payload() {
        byte[] payload = new byte[length()];
        buffer.get(FrameHeader.BYTES, payload);
        return payload;
    }

    private static void checkRange(int value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(value + " is not in 0.." + max);
        }
    }

    /** Returns the buffer, with free space for at least this many more bytes. */
    private ByteBuffer ensureSpace(long bytes) {
        if (length() + bytes > maxFrameBytes) {
            throw new IllegalStateException(
                    "payload of " + (length() + bytes) + " bytes; the limit is " + maxFrameBytes + " bytes");
        }
        if (buffer.remaining() < bytes) {
            long wanted = Math.max(2L * buffer.capacity(), buffer.position() + bytes);
            ByteBuffer larger = allocate((int) Math.min(wanted, (long) maxFrameBytes + FrameHeader.BYTES));
            buffer = larger.put(buffer.flip());
        }
        return buffer;
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
