package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Keeps the FUSE servers of a new job stopped. A running server may create a thread, and so take an id that the job
 * needs.
 */
public final class ServerPause implements AutoCloseable {
    private static final long POLL_NANOS = 100_000;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    private final List<ProcessId> servers;

    /**
     * Returns when no thread of the servers runs, or after 1 s. A sleeping thread stops before it leaves the kernel.
     */
    public ServerPause(List<ProcessId> servers) {
        this.servers = servers;
        servers.forEach(server -> server.signal(SIGSTOP));
        long start = System.nanoTime();
        while (servers.stream().anyMatch(ServerPause::runs) && System.nanoTime() - start < TIMEOUT_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static boolean runs(ProcessId server) {
        return ProcFs.threads(server.pid()).stream()
                .anyMatch(tid -> ProcFs.state(tid).equals(Optional.of('R')));
    }

    @Override
    public void close() {
        servers.forEach(server -> server.signal(SIGCONT));
    }
}
