package org.fulcrum.runtime.move.steps;

import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.jspecify.annotations.Nullable;

/** Progress of one move. Thread-safe. */
public final class MoveProgress {
    private final long id;
    private final ProcessKey process;
    private final String from;
    private final String to;
    private final String why;
    private final Runnable onChange;
    private final long startNanos = System.nanoTime();
    private volatile MovePhase phase = MovePhase.PREFLIGHT;
    private volatile long bytesDone;
    private volatile long bytesTotal;
    private volatile long frozenNanos;
    private volatile double frozenMillis;
    private volatile @Nullable MoveResult result;

    /**
     * Starts the record of a move. {@code why} is the cause of an automatic move; it is empty if a person ordered the
     * move.
     */
    public MoveProgress(long id, ProcessKey process, String from, String to, String why, Runnable onChange) {
        this.id = id;
        this.process = process;
        this.from = from;
        this.to = to;
        this.why = why;
        this.onChange = onChange;
    }

    public long id() {
        return id;
    }

    /** Returns the name of the target node. */
    String to() {
        return to;
    }

    void phase(MovePhase next) {
        phase = next;
        onChange.run();
    }

    void bytesTotal(long bytes) {
        bytesTotal = bytes;
    }

    long bytesDone() {
        return bytesDone;
    }

    void bytesDone(long bytes) {
        bytesDone = bytes;
    }

    /** Notes that the program is being frozen. */
    void programFrozen() {
        frozenNanos = System.nanoTime();
    }

    /** Notes that the program runs again. */
    public void programResumed() {
        frozenMillis = (System.nanoTime() - frozenNanos) / 1e6;
    }

    /** Returns what the move has cost so far. */
    MoveCost cost() {
        return new MoveCost(from, to, bytesDone, elapsedMillis(), frozenMillis);
    }

    private double elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    public void finish(MoveResult end) {
        result = end;
        phase = MovePhase.DONE;
        onChange.run();
    }

    public Activity snapshot() {
        return new Activity(
                id,
                process,
                from,
                to,
                phase,
                bytesDone,
                bytesTotal,
                (long) elapsedMillis(),
                Optional.ofNullable(result),
                why);
    }
}
