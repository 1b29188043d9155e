package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.PollEvents.POLLERR;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PEERCRED;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE_WAIT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_ESTABLISHED;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_FIN_WAIT2;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.NameCaches;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.mailbox.JobMailboxes;
import org.fulcrum.runtime.platform.Numbered;

/**
 * An end of a connection. If no end has the key {@code peer}, the other end is closed.
 *
 * @param queued the unread bytes of a stream
 * @param shutdown 1 if reading is shut down, plus 2 if writing is
 * @param address the struct sockaddr of getsockname(2), or empty
 * @param peerAddress that of getpeername(2), or empty
 * @param messages the unread messages of a socket that is no stream
 */
@Numbered(6)
public record SocketEnd(
        @Numbered(1) SocketKind kind,
        @Numbered(2) String key,
        @Numbered(3) String peer,
        @Numbered(4) byte[] queued,
        @Numbered(5) int shutdown,
        @Numbered(6) byte[] address,
        @Numbered(7) byte[] peerAddress,
        @Numbered(8) List<Datagram> messages)
        implements Holding {
    private static final int BOTH_DIRECTIONS = 3;

    /** Any new TCP socket has room for this many bytes. */
    private static final int SMALL_BYTES = 16 << 10;

    /** The library of sssd keeps this connection after each lookup of a user, and connects again if it is closed. */
    private static final String USER_DIRECTORY = "/var/lib/sss/pipes/nss";

    static Holding readUnix(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        if (Descriptors.option(socket.fd(), SO_TYPE) == SOCK_DGRAM
                && SocketState.address(socket.fd(), Nr.GETSOCKNAME).length > 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a named socket for datagrams, which is in use");
        }
        if (state.peer().isEmpty() && state.shutdown() != BOTH_DIRECTIONS) {
            throw new Unmovable(Obstacle.BUSY, "is still connecting");
        }
        String peerPath = SocketState.path(socket.fd(), Nr.GETPEERNAME);
        if (JobMailboxes.isConnectionSocket(peerPath)) {
            throw new Unmovable(Obstacle.BUSY, "is a request for an express lane");
        }
        if (!state.peer().isEmpty() && NameCaches.isSocketOfNscd(peerPath)) {
            throw new Unmovable(Obstacle.BUSY, "is a request to nscd");
        }
        if (!state.peer().isEmpty() && FileCalls.name(peerPath).startsWith("munge.socket")) {
            throw new Unmovable(Obstacle.BUSY, "is a request to munge");
        }
        if (!state.peer().isEmpty() && !peerPath.isEmpty() && leadsToDaemon(socket)) {
            Optional<String> answer =
                    job.scope().ownOrderAnswers().apply(socket.first().pid());
            if (answer.isPresent()) {
                return readAlone(socket, job).followedBy(answer.get());
            }
            if (job.scope().resets().occasion().needsQuiet()) {
                throw new Unmovable(Obstacle.BUSY, "is a request to Fulcrum's daemon");
            }
        }
        boolean isStream = Descriptors.option(socket.fd(), SO_TYPE) == SOCK_STREAM;
        if (!state.peer().isEmpty() && !job.hasSocket(state.peer()) && !peerPath.equals(USER_DIRECTORY)) {
            Unmovable refusal = new Unmovable(
                    Obstacle.OUTSIDER,
                    "is connected to " + (peerPath.isEmpty() ? "a process" : peerPath) + " outside the job");
            if (!isStream || !peerPath.startsWith("/")) {
                throw refusal;
            }
            return BrokenConnection.readLive(socket, new OutsidePeer.Unix(peerPath), refusal, job);
        }
        return isStream && hasError(socket) ? BrokenConnection.readFailed(socket, job) : read(socket, state, job);
    }

    /** The credentials of a peer begin with its pid. */
    private static boolean leadsToDaemon(Description socket) {
        return Descriptors.option(socket.fd(), SO_PEERCRED)
                == ProcessHandle.current().pid();
    }

    private SocketEnd followedBy(String line) {
        byte[] added = (line + "\n").getBytes(StandardCharsets.UTF_8);
        byte[] all = ByteBuffer.allocate(queued.length + added.length)
                .put(queued)
                .put(added)
                .array();
        return new SocketEnd(kind, key, peer, all, shutdown, address, peerAddress, messages);
    }

    private static boolean hasError(Description socket) {
        return (FileCalls.events(socket.fd()) & POLLERR) != 0;
    }

    static Holding readTcp(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        // The library of a moved process closes its express lanes, and sends again what they have lost.
        if (RuntimeSockets.isLane(socket.fd())) {
            byte[] none = {};
            return new SocketEnd(
                    SocketKind.read(socket.fd()), socket.link(), "", none, BOTH_DIRECTIONS, none, none, List.of());
        }
        if (state.state() == TCP_CLOSE) {
            return hasError(socket)
                    ? BrokenConnection.readFailed(socket, job)
                    : read(socket, new SocketState(TCP_CLOSE, socket.link(), "", BOTH_DIRECTIONS, 0, 0, ""), job);
        }
        boolean hasPeer = job.hasSocket(state.peer());
        if (!hasPeer
                && SocketState.unsentOfClosedPeer(socket.fd(), job.scope().network())
                        .isEmpty()) {
            return readOutside(socket, state, job);
        }
        if (job.scope().isFrozen() && !hasPeer && state.state() != TCP_CLOSE_WAIT) {
            throw new Unmovable(Obstacle.BUSY, "has not received the last bytes of its peer yet");
        }
        boolean isSteady =
                List.of(TCP_ESTABLISHED, TCP_FIN_WAIT2, TCP_CLOSE_WAIT).contains(state.state());
        if (job.scope().isFrozen() && !(isSteady && SocketState.isAcknowledged(socket.fd()))) {
            throw new Unmovable(Obstacle.BUSY, "has bytes that its peer has not received yet");
        }
        return read(socket, state, job);
    }

    private static Holding readOutside(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        byte[] peer = SocketState.address(socket.fd(), Nr.GETPEERNAME);
        if (peer.length == 0) {
            throw new Unmovable(Obstacle.BUSY, "is still connecting");
        }
        if (state.state() == TCP_CLOSE_WAIT
                && SocketState.hasEnded(socket.fd())
                && !CallerStreams.mayBeStream(socket)) {
            return read(socket, state, job);
        }
        return BrokenConnection.readLive(
                socket,
                new OutsidePeer.Tcp(TcpRepair.hostOf(peer), SocketState.port(peer)),
                new Unmovable(
                        ObstacleKind.OUTSIDE_CONNECTION, "is a connection from " + state.key() + ", outside the job"),
                job);
    }

    /** Reads an end that gets a new peer of its own. */
    static SocketEnd readAlone(Description socket, HoldingReader job) throws Unmovable {
        return read(socket, new SocketState(TCP_CLOSE, socket.link(), "", 0, 0, 0, ""), job);
    }

    private static SocketEnd read(Description socket, SocketState state, HoldingReader job) throws Unmovable {
        SocketKind kind = SocketKind.read(socket.fd());
        boolean isFrozen = job.scope().isFrozen();
        int bytes = isFrozen && kind.type() == SOCK_STREAM ? FileCalls.number(socket.fd(), FIONREAD) : 0;
        ByteBuffer queued = struct(bytes);
        if (bytes > 0 && RUNTIME.call(Nr.RECVFROM, socket.fd(), queued, bytes, MSG_PEEK | MSG_DONTWAIT) != bytes) {
            throw new Unmovable(Obstacle.BUSY, "has bytes that cannot be copied");
        }
        return new SocketEnd(
                kind,
                state.key(),
                state.peer(),
                head(queued, bytes),
                state.shutdown(),
                SocketState.address(socket.fd(), Nr.GETSOCKNAME),
                SocketState.address(socket.fd(), Nr.GETPEERNAME),
                isFrozen && kind.type() != SOCK_STREAM ? Datagram.peek(socket) : List.of());
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        Channel other = job.channels().get(peer);
        Channel channel = other == null ? connect(job) : new Channel(/* near= */ other.far(), /* far= */ other.near());
        job.channels().put(key, channel);
        if (kind.domain() == AF_UNIX) {
            kind.apply(channel.near());
            fillUnix(channel);
        } else {
            // A connection without SO_REUSEADDR would keep a listener from its port.
            job.afterFiles(() -> kind.apply(channel.near()));
            fillTcp(channel, job);
        }
        if (shutdown != 0) { // a connection takes no bytes after its shutdown
            job.afterFiles(() -> Kernel.call(Nr.SHUTDOWN, channel.near(), shutdown - 1L));
        }
        return channel.near();
    }

    private void fillUnix(Channel channel) {
        if (queued.length > Descriptors.option(channel.far(), SO_SNDBUF) / 2) {
            Descriptors.setOption(channel.far(), SOL_SOCKET, SO_SNDBUF, queued.length);
        }
        channel.fill(queued);
        messages.forEach(message -> RUNTIME.require(
                "queueing an unread message", Nr.WRITE, channel.far(), message.bytes(), message.bytes().length));
    }

    private void fillTcp(Channel channel, HoldingBuilder job) {
        if (queued.length <= SMALL_BYTES) {
            channel.fill(queued);
            return;
        }
        try (TcpBacklog backlog = new TcpBacklog(job.keeper())) {
            backlog.makeRoom(channel.near(), queued.length);
            channel.fill(queued);
            TcpBacklog.await(() -> SocketState.isAcknowledged(channel.far()), List.of(channel.near()));
        }
    }

    private Channel connect(HoldingBuilder job) {
        if (kind.domain() == AF_UNIX) {
            ByteBuffer ends = ints(0, 0);
            job.agent().require("connecting two sockets", Nr.SOCKETPAIR, AF_UNIX, kind.type() | O_NONBLOCK, 0, ends);
            return new Channel(job.take(ends.getInt(0)), job.take(ends.getInt(Integer.BYTES)));
        }
        NewConnection.Ends ends = new NewConnection(job.agent()).connect(this, job.socketEnd(peer));
        return new Channel(job.take(ends.near()), job.take(ends.far()));
    }
}
