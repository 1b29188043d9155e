package org.fulcrum.lab;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lends labs to tests that run at the same time, so that each test has its own lab. If a test fails, its lab is not
 * used again, because the remains of the failed test could make the next test fail. Thread-safe.
 */
public final class LabPool implements AutoCloseable {
    private final String name;
    private final int nodes;
    private final Semaphore freeSlots;
    private final AtomicInteger startedLabs = new AtomicInteger();
    private final Deque<Lab> idle = new ArrayDeque<>();
    private final Object startLock = new Object();

    /** A test that runs in a lab. */
    public interface Job {
        /** Runs the test. */
        void run(Lab lab) throws Exception;
    }

    /**
     * Creates a pool of at most {@code maxLabs} labs, each with this number of nodes. Labs are started when they are
     * needed.
     */
    public LabPool(String name, int maxLabs, int nodes) {
        this.name = name;
        this.nodes = nodes;
        freeSlots = new Semaphore(maxLabs, true);
    }

    /** Waits for a free lab and runs a test there. No other test uses the lab at the same time. */
    public void run(Job job) throws Exception {
        Lab lab = borrow();
        boolean reusable = false;
        try {
            job.run(lab);
            reusable = true;
        } finally {
            giveBack(lab, reusable);
        }
    }

    /** Waits for a free lab. The caller can use the lab until it calls {@link #giveBack}. */
    Lab borrow() {
        freeSlots.acquireUninterruptibly();
        try {
            return takeOrStart();
        } catch (RuntimeException | AssertionError failed) {
            freeSlots.release();
            throw failed;
        }
    }

    /** Takes a lab back. A lab that is not reusable is ended immediately, because the next test would fail there. */
    void giveBack(Lab lab, boolean reusable) {
        try {
            if (reusable) {
                addIdle(lab);
            } else {
                lab.close();
            }
        } finally {
            freeSlots.release();
        }
    }

    private synchronized void addIdle(Lab lab) {
        idle.addLast(lab);
    }

    private Lab takeOrStart() {
        Optional<Lab> lab = takeIdle();
        if (lab.isPresent()) {
            return lab.get();
        }
        // Labs are started one after the other. Starting a lab needs much processor time, so parallel starts would only
        // take longer.
        synchronized (startLock) {
            return takeIdle().orElseGet(this::start);
        }
    }

    private synchronized Optional<Lab> takeIdle() {
        return Optional.ofNullable(idle.pollLast());
    }

    private Lab start() {
        return Lab.up(name + "-" + startedLabs.incrementAndGet(), nodes);
    }

    @Override
    public synchronized void close() {
        idle.forEach(Lab::close);
    }
}
