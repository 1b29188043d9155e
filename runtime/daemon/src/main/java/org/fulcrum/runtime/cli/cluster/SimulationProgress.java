package org.fulcrum.runtime.cli.cluster;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.sim.RunObserver;

/**
 * Shows the progress of a simulation on standard error, first after 3 s. A terminal gets one line that changes every
 * second, and a file gets a line every 10 s. Thread-safe.
 */
final class SimulationProgress implements RunObserver {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final String ERASE_LINE = "\r\033[K";

    private final PrintWriter err;
    private final boolean measuresTime;
    private final int allRuns;
    private final boolean isTerminal;
    private final LongSupplier clock;
    private long nextNanos;
    private int endedRuns;
    private boolean lineIsOpen;

    SimulationProgress(PrintWriter err, boolean isTerminal, LongSupplier clock, boolean measuresTime, int allRuns) {
        this.err = err;
        this.isTerminal = isTerminal;
        this.clock = clock;
        this.measuresTime = measuresTime;
        this.allRuns = allRuns;
        nextNanos = clock.getAsLong() + 3 * SECOND_NANOS;
    }

    @Override
    public long nanos() {
        return measuresTime ? clock.getAsLong() : 0;
    }

    @Override
    public synchronized void onProgress(String policy, double simulatedSeconds, int endedJobs, int allJobs) {
        long now = clock.getAsLong();
        if (now - nextNanos < 0) {
            return;
        }
        nextNanos = now + (isTerminal ? 1 : 10) * SECOND_NANOS;
        String line = String.format(
                Locale.ROOT,
                "simulating: run %d of %d, policy %s, at %.0f s, %d of %d jobs ended",
                endedRuns + 1,
                allRuns,
                policy,
                simulatedSeconds,
                endedJobs,
                allJobs);
        err.print(isTerminal ? ERASE_LINE + line : line + "\n");
        err.flush();
        lineIsOpen = isTerminal;
    }

    @Override
    public synchronized void onEnd() {
        if (++endedRuns == allRuns && lineIsOpen) {
            err.print(ERASE_LINE);
            err.flush();
        }
    }
}
