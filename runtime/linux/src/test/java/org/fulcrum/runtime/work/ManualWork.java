package org.fulcrum.runtime.work;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs timers and tasks on the test's thread, when the test asks for it. */
public final class ManualWork implements NodeClock, Workers {
    private record Timer(long dueMillis, Runnable task) {}

    private final List<Timer> timers = new CopyOnWriteArrayList<>();
    private final Map<String, Runnable> started = new LinkedHashMap<>();
    private volatile long nowMillis;

    @Override
    public long nanos() {
        return nowMillis * 1_000_000;
    }

    @Override
    public long epochMillis() {
        return nowMillis;
    }

    @Override
    public synchronized void sleep(Duration time) {
        nowMillis += time.toMillis();
    }

    @Override
    public void start(String name, Runnable task) {
        started.put(name, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        timers.add(new Timer(nowMillis + delay.toMillis(), task));
    }

    /** Runs the timers that are due, and returns the names of the tasks that have been started and not run. */
    public List<String> fireTimers() {
        for (Timer timer : List.copyOf(timers)) {
            if (timer.dueMillis <= nowMillis && timers.remove(timer)) {
                timer.task.run();
            }
        }
        return List.copyOf(started.keySet());
    }

    /** Runs the timers that are due, and then the tasks that they have started. Returns the names of these tasks. */
    public List<String> runRound() {
        List<String> names = fireTimers();
        names.forEach(name -> Objects.requireNonNull(started.remove(name)).run());
        return names;
    }
}
