package org.fulcrum.runtime.lifecycle.rules;

import java.time.Duration;
import java.util.Set;
import org.fulcrum.runtime.lifecycle.ports.PartPlace;

/** Decides what the parts of a job need after a hibernation or a resume that has not succeeded. */
public final class PartRule {
    /** A request without an answer may still begin during this time. */
    private static final Duration LATE_START = Duration.ofSeconds(15);

    /** Max time for which a part may be missing, or may find no node. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /** The next step. */
    public enum Step {
        WAIT,
        RESUME_STORED,
        FINISH,
        GIVE_UP
    }

    private PartRule() {}

    /** Returns the next step. {@code waited} counts from the failure, or from the start of the daemon. */
    public static Step next(Set<PartPlace> places, Duration waited) {
        if (places.contains(PartPlace.MOVING)) {
            return Step.WAIT;
        }
        if (places.size() == 1 && !places.contains(PartPlace.UNKNOWN)) {
            return waited.compareTo(LATE_START) < 0 ? Step.WAIT : Step.FINISH;
        }
        if (waited.compareTo(TIMEOUT) > 0) {
            return Step.GIVE_UP;
        }
        return places.contains(PartPlace.NODE) && places.contains(PartPlace.STORAGE) ? Step.RESUME_STORED : Step.WAIT;
    }
}
