package org.fulcrum.runtime.wire;

import java.io.IOException;

/** Thrown when another node refuses a connection. Trying again does not help. */
public final class StreamRefused extends IOException {
    private static final long serialVersionUID = 1L;

    StreamRefused(String message) {
        super(message);
    }
}
