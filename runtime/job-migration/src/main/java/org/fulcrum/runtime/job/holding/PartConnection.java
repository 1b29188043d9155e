package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;

import java.nio.ByteBuffer;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.network.TcpState;
import org.fulcrum.runtime.linux.network.TcpTable;
import org.fulcrum.runtime.platform.Numbered;

/** An end of a TCP connection to another part of the job. The other end keeps running, and sees only lost packets. */
@Numbered(16)
public record PartConnection(
        @Numbered(1) SocketKind kind, @Numbered(2) TcpState state) implements Holding {
    /** Returns whether a socket of TCP leads to another part. */
    static boolean matches(int fd, HoldingReader job) {
        return job.scope()
                .link()
                .filter(link -> TcpRepair.leadsTo(fd, link::isPeer))
                .isPresent();
    }

    /** The state of a running job changes all the time, and nothing needs it. */
    static Holding read(Description socket, HoldingReader job) {
        return job.scope().isFrozen()
                ? new PartConnection(SocketKind.read(socket.fd()), TcpRepair.read(socket.fd()))
                : new FreedStream();
    }

    /** Takes the connections that a listener has not accepted. Only those of other parts can be queued again. */
    static List<TcpState> takeWaiting(Description listener, int count, HoldingReader job) throws Unmovable {
        PartLink link = job.scope()
                .link()
                .orElseThrow(() -> new Unmovable(Obstacle.BUSY, "has connections that are not accepted yet"));
        int port = ByteBuffer.wrap(SocketState.address(listener.fd(), Nr.GETSOCKNAME))
                .getChar(2);
        if (!SocketKind.isTcp(listener.fd())
                || TcpTable.of(link.namespace()).stream()
                        .anyMatch(row -> row.port() == port
                                && row.isNotAccepted()
                                && !link.isPeer(row.peer(), row.peerPort()))) {
            throw new Unmovable(Obstacle.BUSY, "has connections that are not accepted yet");
        }
        if (!link.canTakeWaiting()) {
            throw new Unmovable(
                    Obstacle.BUSY,
                    "has connections that are not accepted yet, and this kernel cannot rebuild them (for Open MPI, set OMPI_MCA_mpi_preconnect_all=1)");
        }
        return job.scope().isFrozen() ? link.takeWaiting(listener.fd(), count) : List.of();
    }

    /** Finds the connections of a frozen part that have no descriptor, and that their peers still need. */
    static void checkOthers(PartLink link, JobFindings findings) {
        if (TcpTable.of(link.namespace()).stream()
                .anyMatch(row -> link.isPeer(row.peer(), row.peerPort())
                        && !row.hasDescriptor()
                        && (row.isNotAccepted() || row.unconfirmedBytes() > 0))) {
            findings.block(Obstacle.BUSY, 0, "a connection to another part is just opening or closing; try again");
        }
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        int fd = job.createBy("creating a socket", Nr.SOCKET, kind.domain(), kind.type() | O_NONBLOCK);
        TcpRepair.restore(fd, state);
        job.afterFiles(() -> kind.apply(fd));
        return fd;
    }
}
