package org.fulcrum.runtime.work;

import java.time.Duration;

/** Runs tasks that may block. No method runs a task on the caller's thread. Thread-safe. */
public interface Workers {
    /** Runs a task on a platform thread that ends with the task, so that the task can trace processes. */
    void start(String name, Runnable task);

    /** Runs a task after a delay, on a shared thread. */
    void schedule(Duration delay, Runnable task);
}
