package org.fulcrum.runtime.move.process;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.core.residency.ResidencyMachine.HostMessage;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the events that hosts report about the bodies of this node's processes. */
public final class HostEvents implements HostLink.Events {
    private static final Logger LOG = LoggerFactory.getLogger(HostEvents.class);

    private final ManagedProcesses processes;
    private final BiFunction<ManagedProcess, HomecomingCause.Kind, CompletableFuture<MoveResult>> bringHome;

    /** Handles the events of these processes. {@code bringHome} orders a process home, for a cause. */
    public HostEvents(
            ManagedProcesses processes,
            BiFunction<ManagedProcess, HomecomingCause.Kind, CompletableFuture<MoveResult>> bringHome) {
        this.processes = processes;
        this.bringHome = bringHome;
    }

    @Override
    public void needHome(HostLink link, HomecomingCause reported) {
        processes.findByLink(link).ifPresent(p -> {
            if (!p.recordEvent(link, HostMessage.NEEDS_HOME)) {
                return; // the process is already moving; if that move fails, this event is reported again
            }
            String cause = reported.describe(p.pid());
            p.recordHomecoming(cause);
            LOG.info(LogEvent.MOVE_DECIDED, "{} comes home: {}", p.key(), cause);
            CompletableFuture<MoveResult> coming = bringHome.apply(p, reported.kind());
            if (coming.isDone()) {
                LOG.info(LogEvent.MOVE_FAILED, "{}: {}", p.key(), coming.join().describe());
            }
        });
    }

    @Override
    public void bodyEnded(HostLink link, int status) {
        processes.findByLink(link).ifPresent(p -> {
            ManagedProcess.Away away = p.away();
            int signal = status & 0x7f;
            if (away != null && signal != 0 && p.recordEvent(link, HostMessage.BODY_ENDED)) {
                away.loop().killBy(signal);
            }
        });
    }

    @Override
    public void deputyEnded(HostLink link) {
        processes.findByLink(link).ifPresent(p -> {
            if (p.isInMove()) {
                link.release(); // makes the move fail at once; the move then removes the process
            } else {
                processes.removeEnded(p);
            }
        });
    }

    @Override
    public void connectionLost(HostLink link, String cause) {
        processes.findByLink(link).ifPresent(p -> {
            if (p.recordEvent(link, HostMessage.STREAM_BROKEN)) {
                processes.markLost(p, link.node(), cause);
            } else {
                LOG.info(
                        LogEvent.HOST_DISCONNECTED,
                        "{}: lost the connection to {} during a move ({}); the move continues if possible",
                        p.key(),
                        link.node(),
                        cause);
            }
        });
    }
}
