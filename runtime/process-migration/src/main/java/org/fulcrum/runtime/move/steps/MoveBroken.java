package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.log.Failures;

/**
 * Thrown when a move can neither be completed nor rolled back by its own steps. The move must have detached from the
 * process. {@link Recovery#repair} then continues from the journal, as after a crash of the runtime.
 */
public final class MoveBroken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MoveBroken(Throwable cause) {
        super(Failures.describe(cause), cause);
    }
}
