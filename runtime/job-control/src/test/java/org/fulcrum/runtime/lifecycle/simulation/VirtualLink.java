package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.job.barrier.BarrierLink;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;

/** One end of a TCP connection between two daemons. Its messages arrive in order, or the connection fails. */
final class VirtualLink implements BarrierLink {
    /** The kernel ends a connection whose peer does not answer its keepalive probes for this time. */
    private static final long SILENCE_MILLIS = 30_000;

    private record Sent(JobMessage message, long dueMillis) {}

    private final VirtualDaemon daemon;
    private final Queue<Sent> inbox = new ArrayDeque<>();
    private VirtualLink peer = this;
    private boolean isClosed;

    private VirtualLink(VirtualDaemon daemon) {
        this.daemon = daemon;
    }

    /** Connects to a node, on which a new thread serves the other end. */
    static BarrierLink connect(VirtualDaemon from, VirtualMachine to, BiConsumer<VirtualDaemon, BarrierLink> server)
            throws IOException {
        from.process.sleep(from.cluster.between(1, 20));
        if (!from.site.reaches(to)) {
            from.process.sleep(VirtualSite.TIMEOUT_MILLIS);
            throw new IOException(to.name + " does not answer");
        }
        VirtualLink near = new VirtualLink(from);
        VirtualLink far = new VirtualLink(to.daemon().orElseThrow());
        near.peer = far;
        far.peer = near;
        far.daemon.process.fork(() -> server.accept(far.daemon, far));
        return near;
    }

    private boolean isLinked() {
        return daemon.machine == peer.daemon.machine || daemon.machine.isLinked() && peer.daemon.machine.isLinked();
    }

    @Override
    public void send(JobMessage message) throws IOException {
        if (isClosed) {
            throw new IOException("the connection is closed");
        }
        peer.inbox.add(new Sent(message, daemon.process.millis() + daemon.cluster.between(1, 20)));
    }

    @Override
    public JobMessage receive() throws IOException {
        long end = daemon.process.millis() + JobLink.STEP_TIMEOUT_MILLIS;
        return receiveWhile(() -> daemon.process.millis() < end);
    }

    @Override
    public JobMessage receiveWhile(BooleanSupplier isWanted) throws IOException {
        long heardMillis = daemon.process.millis();
        for (long pause = 10; !isClosed; pause = Math.min(2 * pause, 100)) {
            long now = daemon.process.millis();
            if (!peer.daemon.machine.isOn) {
                inbox.clear();
            }
            if (isLinked() && !inbox.isEmpty() && inbox.element().dueMillis <= now) {
                return inbox.remove().message;
            }
            heardMillis = isLinked() ? now : heardMillis;
            boolean hasPeerClosed = isLinked() && inbox.isEmpty() && (peer.isClosed || !peer.daemon.process.isAlive());
            if (hasPeerClosed || now - heardMillis > SILENCE_MILLIS || !isWanted.getAsBoolean()) {
                break;
            }
            daemon.process.sleep(pause);
        }
        throw new IOException("the connection has ended");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
