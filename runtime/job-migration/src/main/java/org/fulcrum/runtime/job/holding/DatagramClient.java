package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.FIRST_EPHEMERAL_PORT;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PROTOCOL;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A socket whose peer keeps no state for it: connected UDP, netlink, or a connection to the system log.
 *
 * @param address its own struct sockaddr; empty if it needs none
 * @param peer the struct sockaddr for connect(2), or empty
 * @param takesAnyPort whether the kernel has probably chosen its port, and no socket of the job knows that port
 */
@Numbered(18)
public record DatagramClient(
        @Numbered(1) SocketKind kind,
        @Numbered(2) int protocol,
        @Numbered(3) byte[] address,
        @Numbered(4) byte[] peer,
        @Numbered(5) boolean takesAnyPort)
        implements Holding {
    private static final Set<String> LOGS =
            Set.of("/dev/log", "/run/systemd/journal/dev-log", "/run/systemd/journal/socket");

    /**
     * NETLINK_ROUTE, NETLINK_SOCK_DIAG, NETLINK_AUDIT and NETLINK_KOBJECT_UEVENT. Others have numbers or objects of one
     * kernel.
     */
    private static final Set<Integer> NETLINK_PROTOCOLS = Set.of(0, 4, 9, 15);

    private static final int NETLINK_LIST_MEMBERSHIPS = 9;
    private static final int MEMBERSHIP_BYTES = 64;
    private static final int NETLINK_ADDRESS_BYTES = 12;
    private static final int NETLINK_PORT = 4;

    static boolean isOfLog(Description socket) {
        return Descriptors.option(socket.fd(), SO_TYPE) == SOCK_DGRAM
                && LOGS.contains(SocketState.path(socket.fd(), Nr.GETPEERNAME));
    }

    static DatagramClient readLog(Description socket) {
        return new DatagramClient(
                SocketKind.read(socket.fd()), 0, new byte[0], SocketState.address(socket.fd(), Nr.GETPEERNAME), false);
    }

    static DatagramClient readUdp(Description socket, HoldingReader job) throws Unmovable {
        byte[] own = SocketState.address(socket.fd(), Nr.GETSOCKNAME);
        byte[] peer = SocketState.address(socket.fd(), Nr.GETPEERNAME);
        InetAddress host = TcpRepair.hostOf(peer);
        boolean isInJob = (host.isLoopbackAddress() || host.equals(TcpRepair.hostOf(own)))
                && job.descriptions().stream()
                        .filter(other -> SocketKind.isUdp(other.fd()))
                        .map(other -> SocketState.address(other.fd(), Nr.GETSOCKNAME))
                        .anyMatch(other -> other.length > 0 && SocketState.port(other) == SocketState.port(peer));
        if (isInJob && !host.isLoopbackAddress() && job.scope().link().isEmpty()) {
            throw new Unmovable(
                    ObstacleKind.OTHER_SOCKET, "sends datagrams to its own job through the address of this node");
        }
        if (!isInJob && host.isLoopbackAddress()) {
            job.findings()
                    .warn(
                            Obstacle.DESCRIPTOR,
                            socket.first().pid(),
                            "its datagrams to the local port " + SocketState.port(peer)
                                    + " will go to that port of the target node");
        }
        // Without a host, connect(2) chooses the address of the new node.
        byte[] port = Arrays.copyOf(Arrays.copyOf(own, 2 * Short.BYTES), own.length);
        return new DatagramClient(
                SocketKind.read(socket.fd()),
                0,
                isInJob ? own : port,
                peer,
                !isInJob && SocketState.port(own) >= FIRST_EPHEMERAL_PORT);
    }

    /** Libraries compare the port in each answer with their own, so the socket keeps its port. */
    static DatagramClient readNetlink(Description socket) throws Unmovable {
        int protocol = Descriptors.option(socket.fd(), SO_PROTOCOL);
        ByteBuffer groups = struct(MEMBERSHIP_BYTES);
        RUNTIME.require(
                "reading the groups of a socket",
                Nr.GETSOCKOPT,
                socket.fd(),
                SOL_NETLINK,
                NETLINK_LIST_MEMBERSHIPS,
                groups,
                ints(MEMBERSHIP_BYTES));
        if (!NETLINK_PROTOCOLS.contains(protocol)
                || !BitSet.valueOf(head(groups, MEMBERSHIP_BYTES)).isEmpty()) {
            throw new Unmovable(ObstacleKind.OTHER_SOCKET, "is a netlink socket that depends on this kernel");
        }
        if ((FileCalls.events(socket.fd()) & POLLIN) != 0) {
            throw new Unmovable(Obstacle.BUSY, "has unread answers of the kernel");
        }
        ByteBuffer own = struct(NETLINK_ADDRESS_BYTES);
        RUNTIME.require("getsockname", Nr.GETSOCKNAME, socket.fd(), own, ints(NETLINK_ADDRESS_BYTES));
        return new DatagramClient(
                SocketKind.read(socket.fd()),
                protocol,
                own.getInt(NETLINK_PORT) == 0 ? new byte[0] : head(own, NETLINK_ADDRESS_BYTES),
                new byte[0],
                false);
    }

    /** If this node has no system log, the socket stays unconnected. syslog(3) then tries again with each message. */
    @Override
    public int create(int flags, HoldingBuilder job) {
        UserAgent agent = job.agent();
        int fd = agent.require("creating a socket", Nr.SOCKET, kind.domain(), kind.type(), protocol);
        kind.apply(job.createBy("dup", Nr.DUP, fd));
        if (address.length > 0) {
            long bound = agent.call(Nr.BIND, fd, address, address.length);
            Kernel.check(takesAnyPort ? 0 : bound, "giving a datagram socket its port");
        }
        if (peer.length > 0) {
            long connected = agent.call(Nr.CONNECT, fd, peer, peer.length);
            Kernel.check(kind.domain() == AF_UNIX ? 0 : connected, "connecting a UDP socket");
        }
        return job.take(fd);
    }
}
