package org.fulcrum.runtime.job.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Threads that work on several processes of a job at the same time. Closing waits for all work, so no thread touches a
 * process after a failure. Used by one thread.
 */
public final class MemberWorkers implements AutoCloseable {
    private static final int MAX_THREADS = 16;

    private final ExecutorService threads;
    private final List<CompletableFuture<?>> started = new ArrayList<>();

    /** Uses this many threads, but at most 16. */
    public MemberWorkers(int count) {
        threads = Executors.newFixedThreadPool(
                Math.min(count, MAX_THREADS),
                Thread.ofPlatform().daemon().name("job member").factory());
    }

    /** Returns the results in the order of the members, or throws the first failure. */
    public <M, R> List<R> map(List<M> members, Function<M, R> work) {
        List<CompletableFuture<R>> results = members.stream()
                .map(member -> CompletableFuture.supplyAsync(() -> work.apply(member), threads))
                .toList();
        started.addAll(results);
        awaitAll();
        return results.stream().map(CompletableFuture::join).toList();
    }

    /** Starts work, and does not wait for it. */
    public void start(Runnable work) {
        started.add(CompletableFuture.runAsync(work, threads));
    }

    /** Waits for the work so far, and throws its first failure. */
    public void awaitAll() {
        try {
            started.forEach(CompletableFuture::join);
            started.clear();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
