package org.fulcrum.runtime.linux.sys;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.fulcrum.runtime.abi.Nr;

/**
 * Finds out whether this node has a processor to spare. It has one if, at some moment of the last 50 ms, no thread
 * waited for a processor although the caller occupied one. Reads the number of runnable threads from /proc/loadavg, at
 * most once per millisecond. Thread-safe.
 */
public final class IdleProcessors {
    private static final long INTERVAL_NANOS = 1_000_000;

    /** Most counts are too high, because the kernel also counts threads that have just begun to sleep (Linux 6.12). */
    static final long VALID_NANOS = 50_000_000;

    private static final int TEXT_BYTES = 96;

    private static final NativeMemory TEXT = new NativeMemory(TEXT_BYTES);
    private static final int FILE = Descriptors.openForReading("/proc/loadavg");

    static final IdleProcessors OF_NODE =
            new IdleProcessors(Runtime.getRuntime().availableProcessors(), IdleProcessors::countRunnableThreads);

    private final int processors;
    private final IntSupplier runnableThreads;
    private final AtomicLong nextCountNanos = new AtomicLong(System.nanoTime());
    private volatile long idleUntilNanos = System.nanoTime();

    IdleProcessors(int processors, IntSupplier runnableThreads) {
        this.processors = processors;
        this.runnableThreads = runnableThreads;
    }

    /**
     * Counts the runnable threads if a count is due. The count is most exact at the end of a wait, when the caller's
     * processor may have been idle.
     */
    void count(long nowNanos) {
        long due = nextCountNanos.get();
        if (nowNanos - due >= 0
                && nextCountNanos.compareAndSet(due, nowNanos + INTERVAL_NANOS)
                && runnableThreads.getAsInt() <= processors) {
            idleUntilNanos = nowNanos + VALID_NANOS;
            nextCountNanos.set(nowNanos + VALID_NANOS / 2);
        }
    }

    /** Returns the number of processors that have no thread to run at this moment. May be negative. */
    public static int now() {
        return OF_NODE.processors - countRunnableThreads();
    }

    /** Returns whether a thread can poll without taking a processor from other threads. */
    boolean exist(long nowNanos) {
        return nowNanos - idleUntilNanos < 0;
    }

    /**
     * Returns the number before the slash in "0.20 0.18 0.12 1/80 11206". Without the file, the node counts as busy.
     */
    static synchronized int countRunnableThreads() {
        long length = Kernel.call(Nr.PREAD64, FILE, TEXT.address(), TEXT_BYTES, 0);
        String text = new String(TEXT.get(0, (int) Math.max(0, length)), StandardCharsets.ISO_8859_1);
        int slash = text.indexOf('/');
        return slash < 0 ? Integer.MAX_VALUE : Integer.parseInt(text, text.lastIndexOf(' ', slash) + 1, slash, 10);
    }
}
