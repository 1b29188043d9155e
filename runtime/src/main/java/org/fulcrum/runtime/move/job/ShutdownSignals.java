package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/** Recognizes the signals with which a shutdown ends a stub. They must not end its job on another node. Thread-safe. */
final class ShutdownSignals {
    /** Time in which a shutdown becomes visible after its first signal. */
    private static final long DELAY_NANOS = 2_000_000_000;

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final BooleanSupplier isDrained;
    private volatile boolean runtimeStops;

    ShutdownSignals(BooleanSupplier isDrained) {
        this.isDrained = isDrained;
    }

    void noteRuntimeStop() {
        runtimeStops = true;
    }

    /** Returns whether a shutdown may have sent a signal. On a drained node, a SIGTERM of the owner waits for 2 s. */
    boolean mayHaveSent(int signal, int senderPid, boolean isFromOwner) {
        if (signal != SIGTERM && signal != SIGHUP && signal != SIGKILL) {
            return false;
        }
        if (isDrained.getAsBoolean()) {
            if (signal != SIGTERM || senderPid <= 1 || !isFromOwner) {
                return true;
            }
            LockSupport.parkNanos(DELAY_NANOS);
        }
        return isUnderWay();
    }

    private boolean isUnderWay() {
        if (runtimeStops || !Files.isDirectory(Path.of("/run/systemd/system"))) {
            return runtimeStops;
        }
        try {
            Process query = ChildProcesses.start(new ProcessBuilder("systemctl", "is-system-running"));
            try (BufferedReader answer = query.inputReader()) {
                return !query.waitFor(QUERY_TIMEOUT) || "stopping".equals(answer.readLine());
            } finally {
                query.destroyForcibly();
            }
        } catch (IOException noSystemctl) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
