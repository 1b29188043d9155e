package org.fulcrum.runtime.lifecycle.simulation;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;

/**
 * The threads and timers of one simulated process. Its threads are virtual threads that only {@link VirtualTime} runs,
 * so blocking code needs no change. They may wait for locks and futures of {@code java.util.concurrent}, but not for
 * monitors or real timeouts. A process that is killed never runs again, not even its {@code finally} blocks.
 */
final class VirtualProcess implements NodeClock, Workers {
    private static final Constructor<?> BUILDER = builderWithScheduler();

    private final VirtualTime time;
    private final Thread.Builder threads;
    private boolean isAlive = true;

    VirtualProcess(VirtualTime time, String name) {
        this.time = time;
        Executor scheduler = continuation -> after(0, continuation);
        try {
            threads = ((Thread.Builder) BUILDER.newInstance(scheduler))
                    .name(name)
                    .uncaughtExceptionHandler((_, failure) -> time.fail(failure));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The JDK has no public way to choose the scheduler. The module's pom.xml opens java.lang for this. */
    private static Constructor<?> builderWithScheduler() {
        try {
            Constructor<?> builder = Thread.ofVirtual().getClass().getDeclaredConstructor(Executor.class);
            builder.setAccessible(true);
            return builder;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("this JDK cannot give virtual threads another scheduler", e);
        }
    }

    void kill() {
        isAlive = false;
    }

    boolean isAlive() {
        return isAlive;
    }

    /** Runs an action that does not block. */
    void after(long delayMillis, Runnable action) {
        time.after(delayMillis, () -> {
            if (isAlive) {
                action.run();
            }
        });
    }

    /** Repeats an action that does not block. */
    void every(long periodMillis, Runnable action) {
        after(periodMillis, () -> {
            action.run();
            every(periodMillis, action);
        });
    }

    void fork(Runnable task) {
        threads.start(task);
    }

    void sleep(long millis) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        after(millis, () -> over.complete(true));
        over.join();
    }

    @Override
    public void sleep(Duration delay) {
        sleep(delay.toMillis());
    }

    @Override
    public long nanos() {
        return time.millis() * 1_000_000;
    }

    @Override
    public long epochMillis() {
        return time.epochMillis();
    }

    @Override
    public void start(String name, Runnable task) {
        fork(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        after(delay.toMillis(), () -> fork(task));
    }
}
