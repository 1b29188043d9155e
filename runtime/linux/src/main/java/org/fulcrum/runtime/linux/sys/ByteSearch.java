package org.fulcrum.runtime.linux.sys;

import java.lang.ref.Reference;

/**
 * Searches native memory for a text with memmem(3), which is many times faster than code of the JVM's first compiler.
 * Thread-safe.
 */
public final class ByteSearch {
    private static final NativeFunction MEMMEM = NativeFunction.ofLibC("memmem");

    private final NativeMemory wanted;

    /** Prepares the search for a text in UTF-8. */
    public ByteSearch(String text) {
        wanted = NativeMemory.ofString(text);
    }

    /** Returns the offset of the first occurrence between two offsets; -1 if there is none. */
    public long firstIn(NativeMemory memory, long from, long to) {
        try {
            long address = from < to
                    ? MEMMEM.call(
                            memory.part(from, to - from).address(),
                            to - from,
                            wanted.address(),
                            wanted.size() - 1,
                            0,
                            0,
                            0)
                    : 0;
            return address == 0 ? -1 : address - memory.address();
        } finally {
            Reference.reachabilityFence(memory);
            Reference.reachabilityFence(wanted);
        }
    }
}
