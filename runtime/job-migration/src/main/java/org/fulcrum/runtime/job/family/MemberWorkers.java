package org.fulcrum.runtime.job.family;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Threads that work on several processes of a job at the same time. Closing waits for all work, so no thread touches a
 * process after a failure. Used by one thread.
 */
public final class MemberWorkers implements AutoCloseable {
    /** The number of threads for work that mostly waits for other nodes. */
    public static final int MAX_THREADS = 16;

    /** A worker often waits for its process, so each processor gets two. */
    private static final int THREADS =
            Math.min(MAX_THREADS, 2 * Runtime.getRuntime().availableProcessors());

    private final ExecutorService threads;
    private final Semaphore places;
    private final Deque<CompletableFuture<?>> started = new ArrayDeque<>();

    /** Uses as many threads as the processors can keep busy. */
    public MemberWorkers() {
        this(THREADS);
    }

    private MemberWorkers(int count) {
        threads = Executors.newFixedThreadPool(
                count, Thread.ofPlatform().daemon().name("job member").factory());
        places = new Semaphore(count + 1);
    }

    /** Returns the results in the order of the members, or throws the first failure. */
    public static <M, R> List<R> map(List<M> members, Function<M, R> work) {
        return map(members, THREADS, work);
    }

    /** Like {@link #map(List, Function)}, with a number of threads. */
    public static <M, R> List<R> map(List<M> members, int threadCount, Function<M, R> work) {
        if (members.size() <= 1) {
            return members.stream().map(work).toList();
        }
        try (MemberWorkers workers = new MemberWorkers(threadCount)) {
            List<CompletableFuture<R>> results = new ArrayList<>();
            members.forEach(member -> results.add(workers.supply(() -> work.apply(member))));
            workers.awaitAll();
            return results.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Like {@link #map(List, Function)}, for work without a result. */
    public static <M> void forEach(List<M> members, Consumer<M> work) {
        List<M> unusedMembers = map(members, member -> {
            work.accept(member);
            return member;
        });
    }

    /** Starts work as soon as a thread is about to be free. Work starts in the order of these calls. */
    public CompletableFuture<?> start(Runnable work) {
        return supply(() -> {
            work.run();
            return true;
        });
    }

    private <R> CompletableFuture<R> supply(Supplier<R> work) {
        places.acquireUninterruptibly();
        CompletableFuture<R> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.get();
                    } finally {
                        places.release();
                    }
                },
                threads);
        started.add(result);
        return result;
    }

    /** Throws a failure of the work so far, if it is known already. */
    public void throwFailure() {
        while (!started.isEmpty() && started.getFirst().isDone()) {
            await(started.removeFirst());
        }
    }

    /** Waits for the work so far, and throws its first failure. */
    public void awaitAll() {
        while (!started.isEmpty()) {
            await(started.removeFirst());
        }
    }

    /** Waits for work on any thread, and throws its failure unchanged. */
    public static void await(CompletableFuture<?> work) {
        try {
            work.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
