package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_LISTEN;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.network.ListenQueue;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.network.TcpState;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A socket without a connection: of Unix, TCP or UDP.
 *
 * @param address its struct sockaddr; empty if the socket is not bound
 * @param backlog the argument of listen(2); negative if the socket does not listen
 * @param file for a Unix socket with a path, the digest of its {@code ScratchEntry}s; else empty
 * @param messages the unread messages of a Unix socket
 * @param waiting the connections of other parts that a listener has not accepted
 */
@Numbered(7)
public record UnconnectedSocket(
        @Numbered(1) SocketKind kind,
        @Numbered(2) byte[] address,
        @Numbered(3) int backlog,
        @Numbered(4) String file,
        @Numbered(5) List<Datagram> messages,
        @Numbered(6) List<TcpState> waiting)
        implements Holding {
    private static final int PORT = 2;

    static UnconnectedSocket readUnix(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        String path = SocketState.path(socket.fd(), Nr.GETSOCKNAME);
        if (!path.isEmpty() && !job.scope().isScratch(path)) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is bound to " + path + ", outside the scratch directories");
        }
        boolean hasMessages = job.scope().isFrozen() && Descriptors.option(socket.fd(), SO_TYPE) == SOCK_DGRAM;
        return read(socket, state, hasMessages ? Datagram.peek(socket) : List.of(), job);
    }

    static Holding readUdp(Description socket, HoldingReader job) throws Unmovable {
        if ((FileCalls.events(socket.fd()) & POLLIN) != 0) {
            throw new Unmovable(Obstacle.BUSY, "has unread datagrams");
        }
        return SocketState.address(socket.fd(), Nr.GETPEERNAME).length > 0
                ? DatagramClient.readUdp(socket, job)
                : readPort(socket, new SocketState(TCP_CLOSE, "", "", 0, 0, 0, ""), job);
    }

    static UnconnectedSocket readPort(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        byte[] address = SocketState.address(socket.fd(), Nr.GETSOCKNAME);
        if (address.length > 0
                && job.scope().link().isEmpty()
                && !TcpRepair.hostOf(address).isLoopbackAddress()) {
            InetAddress host = TcpRepair.hostOf(address);
            job.findings()
                    .warn(
                            Obstacle.DESCRIPTOR,
                            socket.first().pid(),
                            "a port is open on " + (host.isAnyLocalAddress() ? "all addresses" : host.getHostAddress())
                                    + (SocketKind.isUdp(socket.fd())
                                            ? "; later datagrams need the address of the target node, and multicasts no longer arrive"
                                            : "; later connections need the address of the target node"));
        }
        return read(socket, state, List.of(), job);
    }

    private static UnconnectedSocket read(
            Description socket, SocketState state, List<Datagram> messages, HoldingReader job) throws Unmovable {
        boolean listens = state.state() == TCP_LISTEN;

        return new UnconnectedSocket(
                SocketKind.read(socket.fd()),
                SocketState.address(socket.fd(), Nr.GETSOCKNAME),
                listens ? state.backlog() : -1,
                state.file(),
                messages,
                listens && state.waiting() > 0 ? PartConnection.takeWaiting(socket, state.waiting(), job) : List.of());
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        UserAgent agent = job.agent();
        int fd = agent.require("creating a socket", Nr.SOCKET, kind.domain(), kind.type());
        int copy = job.take(agent.require("dup", Nr.DUP, fd));
        kind.apply(copy);
        if (!file.isEmpty()) {
            job.socketFiles().bind(fd, this);
        } else if (address.length > 0) {
            bind(fd, copy, job);
        }
        if (backlog >= 0) {
            agent.require("listening on a socket", Nr.LISTEN, fd, backlog);
        }
        agent.call(Nr.CLOSE, fd);
        waiting.forEach(connection ->
                new ListenQueue(new NetworkNamespace(ProcessId.of(job.keeper().localPid()))).add(connection));
        if (address.length > 0 && kind.type() == SOCK_DGRAM) {
            job.socketsByName().put(ByteBuffer.wrap(address), copy);
            job.afterFiles(() -> messages.forEach(message -> message.sendTo(address, job)));
        }
        return copy;
    }

    private void bind(int fd, int copy, HoldingBuilder job) {
        if (kind.type()
                == SOCK_STREAM) { // or the closed connections of an earlier stay would block the port for a minute
            Descriptors.setOption(copy, SOL_SOCKET, SO_REUSEADDR, 1);
        }
        long result = job.agent().call(Nr.BIND, fd, address, address.length);
        if (result == -Errno.EADDRNOTAVAIL) {
            result = job.agent().call(Nr.BIND, fd, ownAddress(job), address.length);
        }
        Kernel.check(
                result,
                "binding "
                        + (kind.domain() == AF_UNIX
                                ? "a Unix socket"
                                : "port " + (int) ByteBuffer.wrap(address).getChar(PORT)));
    }

    /** Returns the socket's port with the address from which this node reaches the old address. Sends no packet. */
    private ByteBuffer ownAddress(HoldingBuilder job) {
        String action = "finding this node's address in the network of a port";
        ByteBuffer own = struct(address.length);
        int probe = job.own(RUNTIME.require(action, Nr.SOCKET, kind.domain(), SOCK_DGRAM | SOCK_CLOEXEC));
        RUNTIME.require(action, Nr.CONNECT, probe, address, address.length);
        RUNTIME.require(action, Nr.GETSOCKNAME, probe, own, ints(address.length));
        return own.put(PORT, address, PORT, Short.BYTES);
    }
}
