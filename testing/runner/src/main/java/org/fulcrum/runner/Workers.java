package org.fulcrum.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Starts workers, and lends idle ones again, because their code is compiled and their shared lab runs. Thread-safe. */
final class Workers {
    private final Path script;
    private final Path logs;
    private final int maxIdle;
    private final List<Worker> all = new ArrayList<>();

    /** The worker that has run a class most recently comes first. */
    private final List<Worker> idle = new ArrayList<>();

    private boolean hasEnded;

    Workers(Path script, Path logs, int maxIdle) {
        this.script = script;
        this.logs = logs;
        this.maxIdle = maxIdle;
    }

    synchronized Worker borrow(TestJvm jvm) throws IOException {
        if (hasEnded) {
            throw new IOException("the run was interrupted");
        }
        for (int i = 0; i < idle.size(); i++) {
            if (idle.get(i).jvm().equals(jvm)) {
                return idle.remove(i);
            }
        }
        all.add(new Worker(script, jvm, all.size() + 1, logs));
        return all.getLast();
    }

    /** Takes a worker back. A worker whose class has failed is ended, because threads of the test may still run. */
    synchronized void giveBack(Worker worker, boolean hasPassed) {
        if (hasPassed) {
            idle.addFirst(worker);
        } else {
            Thread.startVirtualThread(worker::end);
        }
    }

    /** Ends the idle workers that no class needs, and the oldest ones if too many are idle. */
    synchronized void retainIdle(Predicate<TestJvm> isNeeded) {
        List<Worker> kept = idle.stream()
                .filter(worker -> isNeeded.test(worker.jvm()))
                .limit(maxIdle)
                .toList();
        idle.stream()
                .filter(worker -> !kept.contains(worker))
                .forEach(worker -> Thread.startVirtualThread(worker::end));
        idle.retainAll(kept);
    }

    /** Returns true once {@link #endAll} was called. Results that arrive later may be caused by that. */
    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Ends all workers, and waits until their labs are gone. */
    synchronized void endAll() {
        hasEnded = true;
        all.forEach(worker -> Thread.startVirtualThread(worker::end));
        all.forEach(Worker::end);
    }
}
