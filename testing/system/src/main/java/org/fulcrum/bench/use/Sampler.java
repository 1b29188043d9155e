package org.fulcrum.bench.use;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads the meters of some nodes twice per second, from its creation on. */
public final class Sampler implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 500;

    private final List<NodeMeter> meters;
    private final List<Timeline.Sample> samples = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> task;

    /** Takes the first sample. */
    public Sampler(List<NodeMeter> meters) {
        this.meters = meters;
        take(0);
        task = thread.scheduleAtFixedRate(
                () -> take(second()), INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private double second() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void take(double second) {
        samples.add(
                new Timeline.Sample(second, meters.stream().map(NodeMeter::read).toList()));
    }

    /** Takes the last sample, and returns all. */
    public List<Timeline.Sample> finish() {
        if (task.state() == Future.State.FAILED) {
            throw new IllegalStateException("the nodes cannot be measured", task.exceptionNow());
        }
        close();
        take(second());
        return List.copyOf(samples);
    }

    @Override
    public void close() {
        thread.close();
    }
}
