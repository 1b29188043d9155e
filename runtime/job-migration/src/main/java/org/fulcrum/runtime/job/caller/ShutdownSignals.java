package org.fulcrum.runtime.job.caller;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.linux.sys.KernelException;

/** Recognizes the signals with which a shutdown ends a stub. They must not end its job on another node. Thread-safe. */
public final class ShutdownSignals {
    /** Time in which a shutdown becomes visible after its first signal. */
    private static final long DELAY_NANOS = 2_000_000_000;

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final BooleanSupplier isDrained;
    private volatile boolean runtimeStops;

    public ShutdownSignals(BooleanSupplier isDrained) {
        this.isDrained = isDrained;
    }

    public void noteRuntimeStop() {
        runtimeStops = true;
    }

    /** Returns whether a shutdown may have sent a signal. On a drained node, a SIGTERM of the owner waits for 2 s. */
    public boolean mayHaveSent(int signal, int senderPid, boolean isFromOwner) {
        if (signal != SIGTERM && signal != SIGHUP && signal != SIGKILL) {
            return false;
        }
        if (isDrained.getAsBoolean()) {
            if (signal != SIGTERM || senderPid <= 1 || !isFromOwner) {
                return true;
            }
            LockSupport.parkNanos(DELAY_NANOS);
        }
        return runtimeStops || machineStops().orElse(true);
    }

    /** Ends stubs if this machine shuts down. A stub survives SIGTERM, so systemd would wait 90 s for it. */
    public static void endIfMachineStops(Collection<ProcessId> stubs) {
        if (stubs.isEmpty() || !machineStops().orElse(false)) {
            return;
        }
        for (ProcessId process : stubs) {
            try (Stub stub = new Stub(process)) {
                stub.end(SIGTERM);
            } catch (KernelException gone) {
                // The shutdown has killed it.
            }
        }
    }

    /** Returns nothing if systemd does not answer in time. */
    private static Optional<Boolean> machineStops() {
        if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
            return Optional.of(false);
        }
        try {
            Process query = ChildProcesses.start(new ProcessBuilder("systemctl", "is-system-running"));
            try (BufferedReader answer = query.inputReader()) {
                return query.waitFor(QUERY_TIMEOUT)
                        ? Optional.of("stopping".equals(answer.readLine()))
                        : Optional.empty();
            } finally {
                query.destroyForcibly();
            }
        } catch (IOException noSystemctl) {
            return Optional.of(false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
