package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTNEED;
import static org.fulcrum.runtime.abi.MapFlags.MADV_REMOVE;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.fulcrum.runtime.abi.Nr;

/**
 * A block of memory outside the Java heap, for arguments of system calls. Numbers are stored in little-endian order.
 * New memory contains zeros, and is freed after the last reference to this object is gone. Not thread-safe.
 */
public final class NativeMemory {
    private static final long ALIGNMENT_BYTES = 64;
    private static final long MIN_DISCARD_BYTES = 32 << 10;

    @SuppressWarnings("restricted") // a caller that passes an address has checked its bounds, as for a system call
    private static final MemorySegment ALL_ADDRESSES = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private final MemorySegment segment;

    /** Allocates {@code bytes} bytes. */
    public NativeMemory(long bytes) {
        segment = Arena.ofAuto().allocate(bytes, ALIGNMENT_BYTES);
    }

    private NativeMemory(MemorySegment segment) {
        this.segment = segment;
    }

    /**
     * Maps a file into memory. The file keeps its contents after this process has ended.
     *
     * @param bytes size of the mapping; a shorter file grows to this size, but uses disk space only for data that is
     *     written
     * @param arena removes the mapping when it is closed
     */
    public static NativeMemory ofFile(Path file, long bytes, Arena arena) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            return new NativeMemory(channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena));
        }
    }

    /** Returns a part of this memory, without copying it. */
    public NativeMemory part(long offset, long bytes) {
        return new NativeMemory(segment.asSlice(offset, bytes));
    }

    /** Returns new memory that contains a text as a C string. */
    public static NativeMemory ofString(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        NativeMemory memory = new NativeMemory(bytes.length + 1L);
        memory.put(0, bytes, 0, bytes.length);
        return memory;
    }

    /**
     * Returns new memory of twice {@code bytes} bytes, which leaves space to grow. The first {@code kept} bytes are
     * copied from this memory, which must not be used afterwards.
     */
    public NativeMemory larger(long bytes, long kept) {
        NativeMemory larger = new NativeMemory(2 * bytes);
        MemorySegment.copy(segment, 0, larger.segment, 0, kept);
        discard();
        return larger;
    }

    /**
     * Returns this memory if it has at most {@code bytes} bytes. Otherwise discards it, and returns new memory of that
     * size.
     */
    public NativeMemory shrunkTo(long bytes) {
        if (size() <= bytes) {
            return this;
        }
        discard();
        return new NativeMemory(bytes);
    }

    /**
     * Gives the pages of this memory back to the kernel, and so destroys the content. The garbage collector would free
     * them only much later, because it does not know their size.
     */
    public void discard() {
        long from = address() + PAGE_BYTES - 1 & -PAGE_BYTES;
        long to = address() + size() & -PAGE_BYTES;
        try {
            if (to - from >= MIN_DISCARD_BYTES) {
                Kernel.call(Nr.MADVISE, from, to - from, MADV_DONTNEED);
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /** Removes the whole pages after an offset from the file that this memory maps. They then contain zeros. */
    public void removeFrom(long offset) {
        long from = at(offset) + PAGE_BYTES - 1 & -PAGE_BYTES;
        Kernel.call(Nr.MADVISE, from, Math.max(0, (address() + size() & -PAGE_BYTES) - from), MADV_REMOVE);
    }

    /** Returns the address of the first byte. */
    public long address() {
        return segment.address();
    }

    /** Returns the address of the byte at an offset. */
    public long at(long offset) {
        return segment.address() + offset;
    }

    /** Returns the size in bytes. */
    public long size() {
        return segment.byteSize();
    }

    /** Reads 64 bits. */
    public long getLong(long offset) {
        return segment.get(ValueLayout.JAVA_LONG_UNALIGNED, offset);
    }

    /** Writes 64 bits. */
    public void putLong(long offset, long value) {
        segment.set(ValueLayout.JAVA_LONG_UNALIGNED, offset, value);
    }

    /** Reads 32 bits. */
    public int getInt(long offset) {
        return segment.get(ValueLayout.JAVA_INT_UNALIGNED, offset);
    }

    /** Writes 32 bits. */
    public void putInt(long offset, int value) {
        segment.set(ValueLayout.JAVA_INT_UNALIGNED, offset, value);
    }

    /** Reads 16 bits, unsigned. */
    public int getShort(long offset) {
        return segment.get(ValueLayout.JAVA_SHORT_UNALIGNED, offset) & 0xffff;
    }

    /** Writes 16 bits. */
    public void putShort(long offset, int value) {
        segment.set(ValueLayout.JAVA_SHORT_UNALIGNED, offset, (short) value);
    }

    /** Reads a byte. */
    public byte getByte(long offset) {
        return segment.get(ValueLayout.JAVA_BYTE, offset);
    }

    /** Copies bytes from an array into this memory. */
    public void put(long offset, byte[] source, int from, int length) {
        MemorySegment.copy(source, from, segment, ValueLayout.JAVA_BYTE, offset, length);
    }

    /** Copies bytes of this memory into a new array. */
    public byte[] get(long offset, int length) {
        byte[] bytes = new byte[length];
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        return bytes;
    }

    /** Copies bytes from another address outside the Java heap into this memory. */
    public void copyFrom(long offset, long address, long length) {
        MemorySegment.copy(ALL_ADDRESSES, address, segment, offset, length);
    }

    /** Copies bytes of this memory to another address outside the Java heap. */
    public void copyTo(long offset, long address, long length) {
        MemorySegment.copy(segment, offset, ALL_ADDRESSES, address, length);
    }

    /** Returns a buffer that shows memory at an address outside the Java heap. */
    public static ByteBuffer bufferAt(long address, long length) {
        return ALL_ADDRESSES.asSlice(address, length).asByteBuffer();
    }

    /** Sets a range to zero. */
    public void clear(long offset, long length) {
        segment.asSlice(offset, length).fill((byte) 0);
    }

    /** Returns a little-endian buffer that shows all of this memory. */
    public ByteBuffer buffer() {
        return segment.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }
}
