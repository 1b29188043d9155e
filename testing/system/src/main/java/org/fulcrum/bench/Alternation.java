package org.fulcrum.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Lets two tasks run in turns. Each task has its own thread, but only one of them runs at a time. A bench passes the
 * turn after each sample, so both builds are measured within the same second. Slow periods of the machine then affect
 * both.
 */
final class Alternation {
    private final boolean[] ended = new boolean[2];
    private int running;

    private Alternation() {}

    /** The permission of a task to run. */
    interface Turn {
        /** The turn of a task that runs alone. */
        Turn ALONE = () -> {};

        /** Lets the other task run until it passes the turn back or ends. */
        void pass() throws InterruptedException;
    }

    /**
     * Runs two tasks in turns, and waits for the end of both. The first task begins.
     *
     * @return the results of the first and the second task
     * @throws ExecutionException if a task has failed; the other task has still run to its end
     */
    static <T> List<T> run(Function<Turn, Callable<T>> first, Function<Turn, Callable<T>> second)
            throws ExecutionException, InterruptedException {
        Alternation alternation = new Alternation();
        List<T> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (Future<T> task : threads.invokeAll(List.of(alternation.task(0, first), alternation.task(1, second)))) {
                results.add(task.get());
            }
        }
        return results;
    }

    private <T> Callable<T> task(int number, Function<Turn, Callable<T>> work) {
        return () -> {
            try {
                awaitTurn(number);
                return work.apply(() -> pass(number)).call();
            } finally {
                end(number);
            }
        };
    }

    private synchronized void pass(int number) throws InterruptedException {
        running = 1 - number;
        notifyAll();
        awaitTurn(number);
    }

    private synchronized void awaitTurn(int number) throws InterruptedException {
        while (running != number && !ended[1 - number]) {
            wait();
        }
    }

    private synchronized void end(int number) {
        ended[number] = true;
        notifyAll();
    }
}
