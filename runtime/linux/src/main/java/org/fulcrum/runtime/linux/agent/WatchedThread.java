package org.fulcrum.runtime.linux.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread for work that may wait for a file server without limit. Nothing can interrupt such a wait. So the caller
 * gives up instead, and the thread cleans up when the kernel lets it continue. One thread calls the methods, except
 * {@link #noteProgress}.
 */
public final class WatchedThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedThread.class);
    private static final long POLL_MILLIS = 100;

    private final ExecutorService executor;
    private final BooleanSupplier waitsWithTimeout;
    private final AtomicLong progress = new AtomicLong();
    private volatile int tid;
    private boolean isGivenUp;

    /**
     * The limits of one piece of work.
     *
     * @param stall max time for which the thread may sleep without waking up
     */
    public record Limits(Duration stall, Duration total) {}

    /** Work for the thread. */
    public interface Work<T> {
        T run() throws IOException;
    }

    /** Thrown when work has exceeded a limit. The work may still continue later. */
    public static final class Timeout extends IOException {
        private static final long serialVersionUID = 1L;

        Timeout(String cause) {
            super(cause + "; check the servers of its file systems, and try again");
        }
    }

    /** Creates the thread. While {@code waitsWithTimeout} is true, a sleep does not count as a stall. */
    public WatchedThread(String name, BooleanSupplier waitsWithTimeout) {
        this.waitsWithTimeout = waitsWithTimeout;
        executor = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
    }

    /**
     * Returns the result of work, or throws its exception or {@link Timeout}.
     *
     * @param discard receives a result that comes too late
     */
    public <T> T call(Limits limits, Work<T> work, Consumer<T> discard) throws IOException {
        if (isGivenUp) {
            throw new Timeout("an earlier access to its files has not ended");
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        executor.execute(() -> {
            tid = (int) Kernel.call(Nr.GETTID);
            try {
                result.complete(work.run());
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return await(limits, result);
        } catch (Timeout e) {
            isGivenUp = true;
            executor.execute(() -> {
                if (!result.isCompletedExceptionally()) {
                    discard.accept(result.join());
                }
            });
            throw e;
        }
    }

    /** Counts polls instead of time, so that a pause of the whole runtime does not count. */
    private <T> T await(Limits limits, CompletableFuture<T> result) throws IOException {
        String earlier = "";
        long stalledMillis = 0;
        for (long millis = 0; millis < limits.total().toMillis(); millis += POLL_MILLIS) {
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException running) {
                String now = activity();
                stalledMillis = now.equals(earlier) ? stalledMillis + POLL_MILLIS : 0;
                earlier = now;
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException cause -> throw cause;
                    case RuntimeException cause -> throw cause;
                    case Error cause -> throw cause;
                    case null, default -> throw new IllegalStateException(e);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Timeout("the wait for its files was interrupted");
            }
            if (stalledMillis >= limits.stall().toMillis()) {
                throw new Timeout("an access to its files has got no answer for "
                        + limits.stall().toSeconds() + " s");
            }
        }
        throw new Timeout(
                "the access to its files takes more than " + limits.total().toSeconds() + " s");
    }

    /** Returns a text that changes unless the thread stays in one sleep. */
    private String activity() {
        if (waitsWithTimeout.getAsBoolean() || ProcFs.state(tid).orElse('R') == 'R') {
            noteProgress();
        }
        return progress.get() + " " + ProcFs.status(tid, "voluntary_ctxt_switches");
    }

    /** Reports that the work advances on another thread. */
    public void noteProgress() {
        progress.incrementAndGet();
    }

    /** Returns whether work has exceeded a limit. */
    public boolean isGivenUp() {
        return isGivenUp;
    }

    /** Releases something after all earlier work. Waits for that within the limits, unless a limit was exceeded. */
    public void cleanUp(Limits limits, Runnable release) {
        if (isGivenUp) {
            executor.execute(release);
            return;
        }
        try {
            boolean unusedDone = call(
                    limits,
                    () -> {
                        release.run();
                        return true;
                    },
                    _ -> {});
        } catch (IOException e) {
            LOG.debug("a clean-up continues in the background", e);
        }
    }

    /** Lets the thread end after its last work. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
