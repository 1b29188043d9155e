package org.fulcrum.runtime.member.membership;

import org.jspecify.annotations.Nullable;

/**
 * Decides when to send a value that rarely changes: after each change, and again at intervals, because messages can be
 * lost. Not thread-safe.
 */
final class Repetition {
    private final int beatsPerRepetition;
    private @Nullable Object sent;
    private int beatsSinceChange;

    Repetition(int beatsPerRepetition) {
        this.beatsPerRepetition = beatsPerRepetition;
    }

    /** Counts a heartbeat, and returns whether it must send the value. The first heartbeats after a change all do. */
    boolean isDue(Object value) {
        beatsSinceChange = value.equals(sent) ? beatsSinceChange + 1 : 0;
        sent = value;
        return beatsSinceChange < beatsPerRepetition || beatsSinceChange % beatsPerRepetition == 0;
    }
}
