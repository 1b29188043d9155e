package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGUSR1;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A platform thread that traces the threads of one process with ptrace(2). It executes tasks in the order of their
 * arrival. Between tasks it waits for the next task. After a call of {@link #watch} it waits for stops of its tracees
 * instead.
 */
public final class Tracer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tracer.class);

    /** Receives the stops and ends of traced threads for which no task waits. */
    public interface Watcher {
        /** Called on the tracer thread after a tracee has stopped or ended. */
        void stopped(WaitStatus status);
    }

    /** Interval in which a wait for the tracer, or for a task at home, checks whether the process was killed. */
    private static final long KILL_CHECK_MILLIS = 100;

    /** With more idle tracers at home, each of them checks less often, but at least every 2 s. */
    private static final int MAX_QUICK_TRACERS = 8;

    private static final long MAX_KILL_CHECK_MILLIS = 2_000;
    private static final AtomicInteger IDLE_AT_HOME = new AtomicInteger();

    private final int pid;
    private final boolean endsWithProcess;
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Thread thread;
    private final Ptrace ptrace = new Ptrace();
    private volatile boolean closed;
    private volatile @Nullable Watch watch;

    private record Watch(Watcher watcher, int wakePid) {}

    /**
     * Starts the tracer of a process at home. If the process is killed, the tracer ends, because the parent receives
     * the status only then.
     */
    public static Tracer atHome(int pid) {
        return new Tracer("home " + pid, pid, true);
    }

    /** Starts the tracer of a body, which has the pid {@code localPid} on this node. */
    public static Tracer ofBody(int homePid, int localPid) {
        return new Tracer("body " + homePid, localPid, false);
    }

    private Tracer(String name, int pid, boolean endsWithProcess) {
        this.pid = pid;
        this.endsWithProcess = endsWithProcess;
        thread = Thread.ofPlatform().daemon().name("tracer " + name).start(this::run);
    }

    /** Returns the ptrace requests. Only tasks on this tracer may use them. */
    public Ptrace ptrace() {
        return ptrace;
    }

    /**
     * Makes the thread wait for stops of its tracees between tasks.
     *
     * @param wakePid a traced process that stops when it receives SIGUSR1. This stop wakes the tracer for a new task,
     *     because wait4(2) cannot also wait for a queue.
     */
    public void watch(Watcher watcher, int wakePid) {
        watch = new Watch(watcher, wakePid);
    }

    /** Ends the effect of {@link #watch}. Must be called on the tracer thread. */
    public void unwatch() {
        watch = null;
    }

    /** Returns whether the caller runs on the tracer thread. */
    public boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Runs a task and returns its result. Unchecked exceptions of the task are thrown unchanged. */
    public <T> T call(Callable<T> task) {
        if (isCurrentThread()) {
            return invoke(task);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        post(() -> {
            try {
                result.complete(task.call());
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return await(result);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the tracer", e);
        } catch (ExecutionException e) {
            throw rethrow(e);
        }
    }

    private <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException {
        while (thread.isAlive() || result.isDone()) {
            try {
                return result.get(KILL_CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException stillRuns) {
                reapKilledThreads();
            }
        }
        throw new IllegalStateException("the tracer of process " + pid + " has ended");
    }

    /**
     * Ends a task's wait for the first thread of a killed process. The kernel reports the end of the first thread only
     * after all other threads have been reaped (ptrace(2)).
     */
    private void reapKilledThreads() {
        if (ProcFs.isExiting(pid)) {
            ProcFs.threads(pid).stream()
                    .filter(tid -> tid != pid && ProcFs.isExiting(tid))
                    .forEach(Ptrace::reap);
        }
    }

    private static RuntimeException rethrow(ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        if (cause instanceof RuntimeException r) {
            return r;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        return new IllegalStateException(String.valueOf(cause.getMessage()), cause);
    }

    private static <T> T invoke(Callable<T> task) {
        try {
            return task.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Runs a task and waits until it has finished. */
    public void run(Runnable task) {
        this.call(() -> {
            task.run();
            return Boolean.TRUE;
        });
    }

    /** Adds a task to the queue and returns at once. */
    public void post(Runnable task) {
        tasks.add(task);
        Watch w = watch;
        if (w != null) {
            Signals.send(w.wakePid(), SIGUSR1);
        }
    }

    private void run() {
        while (!closed) {
            Watch w = watch;
            Runnable task = w == null ? takeTask() : tasks.poll();
            if (task != null) {
                runLogged(task);
            } else if (w != null) {
                waitFor(w);
            }
        }
    }

    private @Nullable Runnable takeTask() {
        try {
            if (!endsWithProcess) {
                return tasks.take();
            }
            Runnable task = pollAtHome();
            if (task == null && ProcFs.isExiting(pid)) {
                closed = true;
            }
            return task;
        } catch (InterruptedException e) {
            return null; // close() has set `closed`, which run() checks
        }
    }

    /**
     * Handles all threads that have stopped. The kernel always reports the same thread first, so others could starve.
     */
    private void waitFor(Watch w) {
        List<WaitStatus> stops = new ArrayList<>();
        try {
            for (WaitStatus next = ptrace.awaitAny(); next.tid() != 0; next = ptrace.poll(-1)) {
                stops.add(next);
            }
        } catch (KernelException noTracee) {
            watch = null;
        }
        stops.forEach(status -> handle(w, status));
    }

    private void handle(Watch w, WaitStatus status) {
        if (status.tid() == w.wakePid()) {
            if (status.stopped()) {
                int signal = status.event() == 0 && status.signal() != SIGUSR1 ? status.signal() : 0;
                ptrace.resume(status.tid(), signal);
            }
            return;
        }
        runLogged(() -> w.watcher().stopped(status));
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.warn(LogEvent.INTERNAL_ERROR, "a tracer task failed, continuing with the next task", e);
        }
    }

    /** Ends the thread. The kernel then releases its tracees. */
    @Override
    public void close() {
        closed = true;
        post(() -> {});
        if (watch == null) {
            thread.interrupt();
        }
    }

    /**
     * Ends the tracer of a process that has got SIGKILL, and waits for that. A task may still wait for the process,
     * although nobody waits for the task.
     */
    public void closeAfterKill(Duration timeout) {
        close();
        long startNanos = System.nanoTime();
        try {
            while (!isCurrentThread() && !thread.join(Duration.ofMillis(KILL_CHECK_MILLIS))) {
                reapKilledThreads();
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    Exception position = new TimeoutException(thread.getName());
                    position.setStackTrace(thread.getStackTrace());
                    LOG.warn(LogEvent.INTERNAL_ERROR, "the tracer of killed process {} does not end", pid, position);
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable Runnable pollAtHome() throws InterruptedException {
        long millis = KILL_CHECK_MILLIS * IDLE_AT_HOME.incrementAndGet() / MAX_QUICK_TRACERS;
        try {
            return tasks.poll(Math.clamp(millis, KILL_CHECK_MILLIS, MAX_KILL_CHECK_MILLIS), TimeUnit.MILLISECONDS);
        } finally {
            IDLE_AT_HOME.decrementAndGet();
        }
    }
}
