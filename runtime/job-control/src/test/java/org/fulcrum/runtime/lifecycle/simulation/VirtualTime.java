package org.fulcrum.runtime.lifecycle.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** The queue of all events of one simulation. Only the test's thread runs them. */
final class VirtualTime {
    private static final long START_MILLIS = 1_800_000_000_000L;

    /** With more events in one millisecond, some loop never waits. */
    private static final int MAX_EVENTS_AT_ONCE = 100_000;

    private record Event(long millis, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return millis != other.millis ? Long.compare(millis, other.millis) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<String> trace = new ArrayList<>();
    private Optional<Throwable> violation = Optional.empty();
    private long millis;
    private long count;

    long millis() {
        return millis;
    }

    long epochMillis() {
        return START_MILLIS + millis;
    }

    void after(long delayMillis, Runnable action) {
        events.add(new Event(millis + delayMillis, count++, action));
    }

    void note(String line) {
        trace.add(millis + " " + line);
    }

    List<String> trace() {
        return trace;
    }

    /** Ends the simulation after the present event. The code under test would catch an exception. */
    void fail(Throwable cause) {
        violation = violation.or(() -> Optional.of(cause));
    }

    void require(boolean invariant, String otherwise) {
        if (!invariant) {
            fail(new AssertionError(otherwise));
        }
    }

    void run(long durationMillis) {
        long end = millis + durationMillis;
        int atOnce = 0;
        while (violation.isEmpty() && !events.isEmpty() && events.element().millis <= end) {
            Event event = events.remove();
            atOnce = event.millis == millis ? atOnce + 1 : 0;
            require(atOnce < MAX_EVENTS_AT_ONCE, "a loop never waits");
            millis = event.millis;
            event.action.run();
        }
        if (violation.isPresent()) {
            throw new AssertionError(violation.get().getMessage(), violation.get());
        }
        millis = end;
    }

    /** Checks a condition twice per second. Returns false after the timeout. */
    boolean runUntil(long timeoutMillis, BooleanSupplier condition) {
        long end = millis + timeoutMillis;
        while (!condition.getAsBoolean() && millis < end) {
            run(500);
        }
        return condition.getAsBoolean();
    }
}
