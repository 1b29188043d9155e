package org.fulcrum.runtime.scheduling;

import java.util.Map;
import java.util.function.ToLongFunction;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;

/** Measures a job, to find out whether it needs a home node for most of its work. Not thread-safe. */
final class JobActivity {
    /** Reads and writes per second of processor time. Forwarded, this many calls make a process a quarter slower. */
    private static final double MANY_CALLS = 5_000;
    /** Weight of the latest sample in the means. */
    private static final double WEIGHT = 0.4;

    private Map<Integer, Sample> previous = Map.of();
    private double ticks;
    private double lastingTicks;
    private double calls;
    private long previousMillis;
    private double millis;
    private double runnable;

    /** The counters of one process. They include those of its ended children. */
    record Sample(ProcStat stat, long calls) {
        long ticks() {
            return stat.cpuTicks() + stat.childTicks();
        }
    }

    /** Adds the present counters of the job's processes, by pid. */
    void update(Map<Integer, Sample> current, long nowMillis) {
        long runnableNow = current.values().stream()
                .filter(sample -> sample.stat().isRunnable())
                .count();
        runnable = previous.isEmpty() ? runnableNow : mean(runnable, runnableNow);
        if (!previous.isEmpty()) {
            millis = mean(millis, nowMillis - previousMillis);
            ticks = mean(ticks, sum(current, Sample::ticks) - sum(previous, Sample::ticks));
            calls = mean(calls, sum(current, Sample::calls) - sum(previous, Sample::calls));
            // A process counts as lasting when it has used a second.
            lastingTicks = mean(
                    lastingTicks,
                    current.entrySet().stream()
                            .mapToLong(now -> {
                                long before = previous.getOrDefault(now.getKey(), now.getValue())
                                        .stat()
                                        .cpuTicks();
                                return before < ProcFs.TICKS_PER_SECOND
                                        ? 0
                                        : now.getValue().stat().cpuTicks() - before;
                            })
                            .sum());
        }
        previous = current;
        previousMillis = nowMillis;
    }

    private static long sum(Map<Integer, Sample> samples, ToLongFunction<Sample> part) {
        return samples.values().stream().mapToLong(part).sum();
    }

    private static double mean(double before, long latest) {
        return before + WEIGHT * (Math.max(0, latest) - before);
    }

    /** Returns whether short children do most of the work. */
    boolean forks() {
        return 2 * lastingTicks < ticks
                && 2 * sum(previous, sample -> sample.stat().childTicks()) > sum(previous, Sample::ticks);
    }

    boolean callsOften() {
        return calls > MANY_CALLS * Math.max(1, ticks) / ProcFs.TICKS_PER_SECOND;
    }

    double runnable() {
        return runnable;
    }

    /** Returns the job's part of its node's load. So a job that is alone on its node gains nothing elsewhere. */
    double demandOn(NodeView node) {
        double usedCores = ticks / ProcFs.TICKS_PER_SECOND / Math.max(1, millis) * 1e3;
        return usedCores * Math.max(1, node.loadPerCore());
    }

    /** Returns the processor time on this node. */
    double workedSeconds() {
        return (double) sum(previous, Sample::ticks) / ProcFs.TICKS_PER_SECOND;
    }
}
