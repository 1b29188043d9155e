package org.fulcrum.runtime.member.socket;

import java.io.IOException;
import java.nio.file.Path;

/** Reports that no node answers at the local socket. */
public final class NoNodeException extends IOException {
    private static final long serialVersionUID = 1L;

    NoNodeException(Path socket, Throwable cause) {
        super(
                "no node answers at " + socket + " (" + cause.getMessage()
                        + "); start one with `fulcrum node --config FILE`, or set its socket with --socket"
                        + " or FULCRUM_SOCKET",
                cause);
    }
}
