package org.fulcrum.runtime.api;

import java.util.Optional;

/**
 * A query or command that was not possible or not allowed. The message states what failed, where, why, and what to do.
 */
public final class OperatorException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Short, stable error code for programs, for example {@code unknown-process}. */
    private final String code;

    private final transient Optional<Reason> blocker;

    /** Creates an error with a code for programs and a message for people. */
    public OperatorException(String code, String message) {
        super(message);
        this.code = code;
        blocker = Optional.empty();
    }

    /**
     * Creates the error for a blocker. {@code alternative} continues its text with what the operator can do instead.
     */
    public OperatorException(Reason blocker, String alternative) {
        super(blocker.text() + alternative);
        code = blocker.code();
        this.blocker = Optional.of(blocker);
    }

    /** Returns the blocker that has caused the error on this node. */
    public Optional<Reason> blocker() {
        return blocker;
    }

    /** Returns the short, stable error code for programs. */
    public String code() {
        return code;
    }
}
