package org.fulcrum.runtime.lifecycle;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.work.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the work that collects facts about all jobs at once. One run per kind is active at a time. Thread-safe. */
public final class Observations implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Observations.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The sources of facts that send no events. */
    public enum Kind {
        DRAIN,
        GUARDS,
        STORE,
        SLURM,
        QUEUE
    }

    /** Reads one source, and reports to the controller. */
    public interface Observer {
        /** Returns the pause before the next run; empty to wait for a {@link Observations#request}. May block. */
        Optional<Duration> observe();
    }

    private static final class Schedule {
        private final Observer observer;

        /** Identifies the only timer that counts. */
        private long timer;

        private boolean isRunning;
        private boolean isRequested;

        Schedule(Observer observer) {
            this.observer = observer;
        }
    }

    private final Workers workers;
    private final Map<Kind, Schedule> schedules = new EnumMap<>(Kind.class);

    /** Creates a schedule without observers. */
    public Observations(Workers workers) {
        this.workers = workers;
    }

    /** Adds an observer, and runs it at once. */
    public synchronized void start(Kind kind, Observer observer) {
        schedules.put(kind, new Schedule(observer));
        request(kind);
    }

    /** Runs an observer at once, or right after its present run. Does not wait. */
    public synchronized void request(Kind kind) {
        Schedule schedule = schedules.get(kind);
        if (schedule != null && !schedule.isRequested) {
            schedule.isRequested = true;
            if (!schedule.isRunning) {
                plan(schedule, Duration.ZERO);
            }
        }
    }

    /** Removes an observer. */
    public synchronized void stop(Kind kind) {
        schedules.remove(kind);
    }

    private void plan(Schedule schedule, Duration pause) {
        long timer = ++schedule.timer;
        workers.schedule(pause, () -> {
            if (begin(schedule, timer)) {
                end(schedule, run(schedule.observer));
            }
        });
    }

    private synchronized boolean begin(Schedule schedule, long timer) {
        boolean begins = timer == schedule.timer && schedules.containsValue(schedule);
        if (begins) {
            schedule.isRunning = true;
            schedule.isRequested = false;
        }
        return begins;
    }

    private static Optional<Duration> run(Observer observer) {
        try {
            return observer.observe();
        } catch (RuntimeException | Error e) {
            LOG.error(LogEvent.INTERNAL_ERROR, "checking the jobs failed, trying again in 1 s", e);
            return Optional.of(RETRY);
        }
    }

    private synchronized void end(Schedule schedule, Optional<Duration> pause) {
        schedule.isRunning = false;
        (schedule.isRequested ? Optional.of(Duration.ZERO) : pause).ifPresent(time -> plan(schedule, time));
    }

    @Override
    public synchronized void close() {
        schedules.clear();
    }
}
