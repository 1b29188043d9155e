package org.fulcrum.runtime.move.process;

import org.fulcrum.runtime.api.Reason;

/** Thrown when a step of a move fails. The code that rolls the move back always catches this exception. */
public final class MoveFailed extends Exception {
    private static final long serialVersionUID = 1L;

    /** Describes the failure for the operator. */
    private final transient Reason reason;

    /** True if the move failed because the process ended. */
    private final boolean processEnded;

    public MoveFailed(String code, String text) {
        this(code, text, false);
    }

    public MoveFailed(String code, String text, boolean ended) {
        super(text);
        reason = Reason.blocker(code, text);
        this.processEnded = ended;
    }

    public Reason reason() {
        return reason;
    }

    public boolean processEnded() {
        return processEnded;
    }
}
