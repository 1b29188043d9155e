package org.fulcrum.runtime.node;

import java.util.function.LongSupplier;

/**
 * Collects all garbage whenever the heap has grown by a quarter. The JVM's serial collector would rather enlarge the
 * heap, up to its limit. The garbage of moves would then stay resident, and so would the native buffers that it refers
 * to. Belongs to one thread.
 */
final class HeapTrimmer {
    /** Growth that is always allowed, so that a small heap is rarely collected. */
    private static final long SLACK_BYTES = 16 << 20;

    private final LongSupplier heapBytes;
    private final Runnable collector;
    private long trimmedBytes;

    HeapTrimmer(LongSupplier heapBytes, Runnable collector) {
        this.heapBytes = heapBytes;
        this.collector = collector;
        trimmedBytes = heapBytes.getAsLong();
    }

    /** Returns a trimmer for the heap of this JVM. */
    static HeapTrimmer ofThisJvm() {
        return new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc);
    }

    /** Collects the garbage if the heap has grown enough since its smallest size after the last collection. */
    void trimIfGrown() {
        long bytes = heapBytes.getAsLong();
        if (bytes > trimmedBytes + trimmedBytes / 4 + SLACK_BYTES) {
            collector.run();
            trimmedBytes = heapBytes.getAsLong();
        } else {
            trimmedBytes = Math.min(trimmedBytes, bytes);
        }
    }
}
