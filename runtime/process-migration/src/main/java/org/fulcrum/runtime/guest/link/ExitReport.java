package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;

/** Reports to the home node that a body ended by itself. Thread-safe. */
public final class ExitReport {
    /**
     * Timeout from the end of a body's last thread until the kernel reports the exit status, in milliseconds. The
     * kernel may write a core file first.
     */
    private static final long EXIT_STATUS_TIMEOUT_MILLIS = 10_000;

    private final HomeLink home;
    private final CompletableFuture<Boolean> reported = new CompletableFuture<>();
    private volatile @Nullable Integer exitStatus;

    public ExitReport(HomeLink home) {
        this.home = home;
    }

    /**
     * Sends the report.
     *
     * @param status status of the body as returned by waitpid(2)
     */
    public void send(int status) {
        exitStatus = status;
        home.trySend(Frames.EXITED, 0, Wire.writer().putInt(status).payload());
        reported.complete(true);
    }

    /** Sends the report again if there was one, because the home node may not have received it. */
    public void repeat() {
        Integer status = exitStatus;
        if (status != null) {
            send(status);
        }
    }

    /**
     * Returns whether the body ended by itself and the home node was informed. Waits at most
     * {@value #EXIT_STATUS_TIMEOUT_MILLIS} ms. After the report, the home node ends the deputy in the same way and
     * closes the connection.
     */
    public boolean await() {
        try {
            return CommandQueue.await(reported, EXIT_STATUS_TIMEOUT_MILLIS, "the exit status did not arrive");
        } catch (IOException e) {
            return false;
        }
    }

    /** Ends {@link #await}, because the body was ended from outside. */
    public void cancel() {
        reported.complete(false);
    }
}
