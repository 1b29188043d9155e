package org.fulcrum.runner;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Counts the CPU time of a process and of all its later descendants, with perf_event_open(2). The nodes of a lab leave
 * their parents and change their cgroups, so no other counter includes them. Thread-safe.
 */
final class CpuCounter implements AutoCloseable {
    private static final long READ = 0;
    private static final long CLOSE = 3;
    private static final long PERF_EVENT_OPEN = 298;
    private static final int ATTRIBUTE_BYTES = 64;
    private static final int TYPE_SOFTWARE = 1;
    private static final long TASK_CLOCK = 1;
    private static final long INHERIT = 1 << 1;
    private static final long CLOSE_ON_EXEC = 1 << 3;

    @SuppressWarnings("restricted")
    private static final MethodHandle SYSCALL = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
                    FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));

    private long descriptor;

    CpuCounter(long pid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
            attributes.set(JAVA_INT, 0, TYPE_SOFTWARE);
            attributes.set(JAVA_INT, 4, ATTRIBUTE_BYTES);
            attributes.set(JAVA_LONG, 8, TASK_CLOCK);
            attributes.set(JAVA_LONG, 40, INHERIT);
            descriptor = call(PERF_EVENT_OPEN, attributes.address(), pid, -1, -1, CLOSE_ON_EXEC);
        }
    }

    /** Returns 0 if the kernel has refused the counter. */
    synchronized double seconds() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment nanos = arena.allocate(JAVA_LONG);
            return call(READ, descriptor, nanos.address(), Long.BYTES, 0, 0) < 0 ? 0 : nanos.get(JAVA_LONG, 0) / 1e9;
        }
    }

    @Override
    public synchronized void close() {
        call(CLOSE, descriptor, 0, 0, 0, 0);
        descriptor = -1;
    }

    private static long call(long number, long a, long b, long c, long d, long e) {
        try {
            return (long) SYSCALL.invokeExact(number, a, b, c, d, e);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
