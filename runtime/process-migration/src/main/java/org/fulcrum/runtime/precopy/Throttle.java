package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.fulcrum.runtime.log.Failures;
import org.jspecify.annotations.Nullable;

/** Slows processes down by stopping them again and again, each on a thread of its own. Used by one thread. */
final class Throttle implements AutoCloseable {
    /** One stop takes a third of the wanted pause, within these limits. */
    private static final long MIN_STOP_MILLIS = 5;

    private static final long MAX_STOP_MILLIS = 100;

    private final long stopMillis;
    private final Map<RunningProcess, Thread> threads = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile double runShare = 1;

    Throttle(long pauseMillis) {
        stopMillis = Math.clamp(pauseMillis / 3, MIN_STOP_MILLIS, MAX_STOP_MILLIS);
    }

    /** Lets these processes, and those of earlier calls, run only for a part of the time. */
    void limit(List<RunningProcess> processes, double share) {
        runShare = share;
        if (share < 1) {
            processes.forEach(process -> threads.computeIfAbsent(
                    process,
                    _ -> Thread.ofPlatform()
                            .daemon()
                            .name("throttle " + process.localPid())
                            .start(() -> run(process))));
        }
    }

    private void run(RunningProcess process) {
        try {
            while (closed.getCount() > 0) {
                long startNanos = System.nanoTime();
                process.delay(() -> sleep(TimeUnit.MILLISECONDS.toNanos(stopMillis)));
                long stoppedNanos = Math.max(System.nanoTime() - startNanos, TimeUnit.MILLISECONDS.toNanos(stopMillis));
                sleep((long) (stoppedNanos * runShare / (1 - runShare)));
            }
        } catch (IOException | RuntimeException | Error e) {
            failure.set(e);
        }
    }

    private void sleep(long nanos) {
        try {
            closed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Throws the failure of a stop, if there was one. */
    void check() throws IOException {
        switch (failure.getAndSet(null)) {
            case null -> {}
            case IOException e -> throw e;
            case Throwable e -> throw new IllegalStateException(Failures.describe(e), e);
        }
    }

    /** Returns when all processes run freely again. */
    @Override
    public void close() throws IOException {
        closed.countDown();
        for (Thread thread : threads.values()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        check();
    }
}
