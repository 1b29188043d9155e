package org.fulcrum.runtime.linux.measure;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.ptr.LongByReference;
import java.io.IOException;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.sys.NativePrograms;

/**
 * Measures the speed of this node's processors: the time that one processor takes for a fixed amount of work
 * (native-btl/gauge/gauge.c). Thread-safe.
 */
public final class CpuSpeedBenchmark {
    /**
     * Time that the reference core takes for the work, in nanoseconds. The reference is a core of a third-generation
     * AMD EPYC (Zen 3, family 25 model 1), nominally at 2.45 GHz. It was measured in a virtual machine without other
     * load.
     */
    public static final double REFERENCE_NANOS = 240_000;

    private static final String LIBRARY = "libfulcrum-gauge.so";

    private final Functions functions;

    /** The functions of the benchmark library, with their names in C. */
    private interface Functions extends Library {
        int fulcrum_gauge_version();

        long fulcrum_gauge(int rounds, long targetNanos, LongByReference spentNanos);
    }

    /**
     * Result of several consecutive rounds of the work.
     *
     * @param speed speed in the fastest round that counts; 1.0 is the speed of the reference core. A few of the fastest
     *     rounds do not count, because the clock of a virtual machine can be wrong.
     * @param spentNanos CPU time of all rounds together, in nanoseconds
     */
    public record Rounds(double speed, long spentNanos) {}

    private CpuSpeedBenchmark(Functions functions) {
        this.functions = functions;
    }

    /**
     * Unpacks the benchmark library and loads it.
     *
     * @param directory directory for the library; its file system must allow execution
     * @throws IOException if this build does not contain the library, or this system cannot load it
     */
    public static CpuSpeedBenchmark load(Path directory) throws IOException {
        Path library = NativePrograms.unpackFile(LIBRARY, directory);
        try {
            return new CpuSpeedBenchmark(Native.load(library.toString(), Functions.class));
        } catch (LinkageError refused) {
            throw new IOException(library + " cannot be loaded: " + refused.getMessage(), refused);
        }
    }

    /** Returns the version of the work. Speeds that were measured with different versions cannot be compared. */
    public int version() {
        return functions.fulcrum_gauge_version();
    }

    /**
     * Runs the work at most {@code rounds} times. Stops early as soon as the result reaches the speed
     * {@code targetSpeed}. A round takes about 0.25 ms.
     */
    public synchronized Rounds measure(int rounds, double targetSpeed) {
        LongByReference spent = new LongByReference();
        long best = functions.fulcrum_gauge(rounds, (long) (REFERENCE_NANOS / targetSpeed), spent);
        return new Rounds(REFERENCE_NANOS / best, spent.getValue());
    }
}
