package org.fulcrum.runtime.move.steps;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this runtime fail at a chosen point of a move, for tests. A test creates the file {@code faults/POINT} in the
 * run directory, where POINT is the name of a {@link FaultPoint} or a {@code guest/HostFaultPoint}. When a move reaches
 * this point, the runtime deletes the file and acts on the word in the file:
 *
 * <ul>
 *   <li>{@code kill}: the runtime kills itself with SIGKILL
 *   <li>{@code stop}: the runtime stops itself with SIGSTOP; SIGCONT resumes the runtime
 *   <li>{@code error}, {@code exception}: the step throws an {@link OutOfMemoryError} or a {@link RuntimeException}
 *   <li>{@code hold}: the runtime creates the file {@code faults/held}, and the move waits until the test deletes this
 *       file. Meanwhile, the test can make something else fail.
 * </ul>
 */
public final class FaultPoints {
    private static final Logger LOG = LoggerFactory.getLogger(FaultPoints.class);
    private static final long HELD_CHECK_NANOS = 1_000_000;

    private final Path directory;

    /** Creates the fault points of the node with this run directory. */
    public FaultPoints(Path runDirectory) {
        directory = runDirectory.resolve("faults");
    }

    /** Called when a move reaches a point. Triggers the fault that a test has prepared for this point, if any. */
    public void reached(Enum<?> point) {
        if (!Files.exists(directory)) {
            return;
        }
        Path file = directory.resolve(point.name());
        try {
            if (Files.exists(file)) {
                String action = Files.readString(file).strip();
                Files.delete(file);
                LOG.warn(LogEvent.FAULT_INJECTED, "fault point {}: {}", point, action);
                carryOut(action);
            }
        } catch (IOException e) {
            LOG.warn(LogEvent.FAULT_INJECTED, "fault point {}: {}", point, e.getMessage());
        }
    }

    private void carryOut(String action) throws IOException {
        switch (action) {
            case "kill" -> Signals.raise(SIGKILL);
            case "stop" -> Signals.raise(SIGSTOP);
            case "error" -> throw new OutOfMemoryError("ordered at a fault point");
            case "exception" -> throw new IllegalStateException("ordered at a fault point");
            case "hold" -> {
                Path heldFile = Files.createFile(directory.resolve("held"));
                while (Files.exists(heldFile)) {
                    LockSupport.parkNanos(HELD_CHECK_NANOS);
                }
            }
            default -> throw new IOException("not a fault: " + action);
        }
    }
}
