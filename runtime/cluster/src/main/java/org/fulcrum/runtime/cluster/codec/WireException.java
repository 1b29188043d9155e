package org.fulcrum.runtime.cluster.codec;

/** Thrown when a control message cannot be encoded, sent or decoded. The exception's message gives the cause. */
public final class WireException extends Exception {
    private static final long serialVersionUID = 1L;

    public WireException(String message) {
        super(message);
    }

    public WireException(String message, Throwable cause) {
        super(message, cause);
    }
}
