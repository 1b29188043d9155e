package org.fulcrum.runtime.job;

import java.io.IOException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.log.Failures;

/** Ends the work on a job with a blocker that people and scripts get unchanged. */
public final class JobRefused extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient Reason blocker;

    /** Creates the refusal. */
    public JobRefused(Obstacle kind, String text) {
        this(kind.blocker(text));
    }

    /** Creates the refusal. */
    public JobRefused(Reason blocker) {
        super(blocker.text());
        this.blocker = blocker;
    }

    /** Returns the blocker. */
    public Reason reason() {
        return blocker;
    }

    /** Returns the blocker of a refusal, or else a blocker of a kind with the cause of a failure. */
    public static Reason reasonOf(Exception failure, Obstacle kind) {
        return failure instanceof JobRefused refused ? refused.reason() : kind.blocker(Failures.describe(failure));
    }
}
