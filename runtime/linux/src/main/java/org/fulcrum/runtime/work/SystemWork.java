package org.fulcrum.runtime.work;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The clocks and the threads of this JVM. Thread-safe. */
public final class SystemWork implements NodeClock, Workers {
    /** The only instance. It starts its threads at their first use. */
    public static final SystemWork INSTANCE = new SystemWork();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("job timer").factory());
    private final Executor pool = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("job worker").factory());

    private SystemWork() {}

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void sleep(Duration time) {
        long deadline = nanos() + time.toNanos();
        while (deadline - nanos() > 0) {
            LockSupport.parkNanos(deadline - nanos());
        }
    }

    @Override
    public void start(String name, Runnable task) {
        Thread.ofPlatform().daemon().name(name).start(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        Future<?> unusedTimer = timer.schedule(() -> handOver(task), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A job may have used up the threads of the machine. A lost task would stop all later work. */
    private void handOver(Runnable task) {
        try {
            pool.execute(task);
        } catch (OutOfMemoryError noThread) {
            schedule(Duration.ofSeconds(1), task);
        }
    }
}
