package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.TcpSockets;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.sys.Descriptors;

/** A live connection that a move will reset. Holds no descriptor, so the job can still close the connection. */
public record OutsideConnection(List<Holder> holders, String link, OutsidePeer peer) {
    private static final int ADDRESS_BYTES = 16;

    /**
     * Returns whether a reset now would probably interrupt no request. A closed connection is quiet. Only
     * {@link UnixTraffic} sees the recent use of a Unix connection.
     */
    public boolean isQuiet() {
        try (DescriptorPool pool = new DescriptorPool()) {
            return copy(pool).stream().allMatch(this::isQuiet);
        }
    }

    private boolean isQuiet(int fd) {
        if (peer instanceof OutsidePeer.Tcp && SocketState.hasEnded(fd)) {
            return true;
        }
        return FileCalls.number(fd, FIONREAD) == 0
                && SocketState.isAcknowledged(fd)
                && (peer instanceof OutsidePeer.Tcp
                        ? TcpActivity.of(fd).isQuiet(() -> SocketWait.isAwaited(holders))
                        : SocketWait.of(holders) != SocketWait.ALONE);
    }

    /** Returns a descriptor of the runtime; empty if the job has closed the connection. */
    OptionalInt copy(DescriptorPool pool) {
        return holders.stream()
                .mapToInt(holder -> pool.add(Descriptors.copyFromProcess(
                        pool.add(ProcessId.of(holder.pid()).open()), holder.number())))
                .filter(fd -> FileCalls.link(RUNTIME, "/proc/self/fd/" + fd).equals(link))
                .findFirst();
    }

    /**
     * Sends the peer a TCP reset, so that it frees its licence, and takes no unfinished upload for a whole one.
     *
     * @param relays the processes that carry the connections of a job network to the outside
     */
    public void abort(List<Integer> relays) {
        if (peer instanceof OutsidePeer.Tcp(InetAddress address, int port)) {
            try (DescriptorPool pool = new DescriptorPool()) {
                Stream.concat(
                                copy(pool).stream().boxed(),
                                TcpSockets.of(relays, pool).stream()
                                        .filter(fd -> TcpRepair.leadsTo(
                                                fd, (host, number) -> host.equals(address) && number == port)))
                        .forEach(fd -> RUNTIME.call(Nr.CONNECT, fd, struct(ADDRESS_BYTES), ADDRESS_BYTES)); // AF_UNSPEC
            }
        }
    }
}
