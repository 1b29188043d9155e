package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_IP;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_IPV6;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.IPV6_TCLASS;
import static org.fulcrum.runtime.abi.SocketFlags.IPV6_V6ONLY;
import static org.fulcrum.runtime.abi.SocketFlags.IP_TOS;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQ;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_DOMAIN;
import static org.fulcrum.runtime.abi.SocketFlags.SO_KEEPALIVE;
import static org.fulcrum.runtime.abi.SocketFlags.SO_LINGER;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PASSCRED;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PROTOCOL;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVLOWAT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEPORT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE_WAIT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_ESTABLISHED;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_FIN_WAIT2;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPCNT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPIDLE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPINTVL;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_LISTEN;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_NODELAY;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_USER_TIMEOUT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.OpenFile;

/** Reads the sockets of a job, without taking bytes from them. */
final class SocketStates {
    private static final int OPTION_BYTES = 16;
    private static final int BOTH_DIRECTIONS = 3;
    private static final Map<Integer, List<Integer>> OPTIONS_BY_LEVEL = Map.of(
            SOL_SOCKET,
            List.of(
                    SO_REUSEADDR,
                    SO_REUSEPORT,
                    SO_KEEPALIVE,
                    SO_LINGER,
                    SO_PASSCRED,
                    SO_RCVLOWAT,
                    SO_RCVTIMEO,
                    SO_SNDTIMEO,
                    SO_SNDBUF),
            IPPROTO_IP,
            List.of(IP_TOS),
            IPPROTO_TCP,
            List.of(TCP_NODELAY, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT),
            IPPROTO_IPV6,
            List.of(IPV6_V6ONLY, IPV6_TCLASS));

    /** The library of sssd keeps this connection after each lookup of a user, and connects again if it is closed. */
    private static final String USER_DIRECTORY = "/var/lib/sss/pipes/nss";

    private final Set<String> keys = new HashSet<>();
    private final Outsiders outsiders;
    private final List<String> scratchDirectories;
    private final JobFindings findings;

    SocketStates(List<Description> all, Outsiders outsiders, List<String> scratchDirectories, JobFindings findings) {
        this.outsiders = outsiders;
        this.scratchDirectories = scratchDirectories;
        this.findings = findings;
        all.stream()
                .filter(socket -> socket.status().type() == S_IFSOCK)
                .forEach(socket -> keys.add(
                        isTcp(socket)
                                ? SocketState.ofTcp(socket.fd()).key()
                                : Long.toString(socket.status().inode())));
    }

    private static boolean isTcp(Description socket) {
        return Descriptors.option(socket.fd(), SO_PROTOCOL) == IPPROTO_TCP
                && Descriptors.option(socket.fd(), SO_TYPE) == SOCK_STREAM;
    }

    OpenFile.Content read(Description socket) throws Unmovable {
        if (outsiders.shares(socket)) {
            throw Unmovable.shared();
        }
        if (Descriptors.option(socket.fd(), SO_DOMAIN) == AF_UNIX) {
            return unix(socket, SocketState.ofUnix(socket.status().inode()));
        }
        if (isTcp(socket)) {
            return tcp(socket, SocketState.ofTcp(socket.fd()));
        }
        throw new Unmovable(Obstacle.DESCRIPTOR, "is neither a Unix socket nor a TCP socket");
    }

    private OpenFile.Content unix(Description socket, SocketState state) throws Unmovable {
        boolean isStream = Descriptors.option(socket.fd(), SO_TYPE) == SOCK_STREAM;
        boolean hasMessages = !isStream && FileCalls.number(socket.fd(), FIONREAD) > 0;
        if (hasMessages || socket.first().info("scm_fds", 10) > 0) {
            throw new Unmovable(Obstacle.BUSY, "has unread messages or descriptors");
        }
        String ownPath = path(socket, Nr.GETSOCKNAME);
        if (state.state() != TCP_ESTABLISHED && state.peer().isEmpty()) {
            if (!ownPath.isEmpty()
                    && scratchDirectories.stream().noneMatch(scratch -> FileCalls.isIn(ownPath, scratch))) {
                throw new Unmovable(
                        Obstacle.DESCRIPTOR, "is bound to " + ownPath + ", outside the scratch directories");
            }
            return unconnected(socket, state);
        }
        if (Descriptors.option(socket.fd(), SO_TYPE) == SOCK_DGRAM
                && SocketState.address(socket.fd(), Nr.GETSOCKNAME).length > 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a named socket for datagrams, which is in use");
        }
        if (state.peer().isEmpty() && state.shutdown() != BOTH_DIRECTIONS) {
            throw new Unmovable(Obstacle.BUSY, "is still connecting");
        }
        String peerPath = path(socket, Nr.GETPEERNAME);
        if (!state.peer().isEmpty() && !keys.contains(state.peer()) && !peerPath.equals(USER_DIRECTORY)) {
            throw new Unmovable(
                    Obstacle.OUTSIDER,
                    "is connected to " + (peerPath.isEmpty() ? "a process" : peerPath) + " outside the job");
        }
        return end(socket, state);
    }

    private static String path(Description socket, int nr) {
        return SystemCalls.text(ByteBuffer.wrap(SocketState.address(socket.fd(), nr)), Short.BYTES);
    }

    private OpenFile.Content tcp(Description socket, SocketState state) throws Unmovable {
        if (state.state() == TCP_CLOSE && (FileCalls.events(socket.fd()) & POLLIN) != 0) {
            return end(socket, new SocketState(TCP_CLOSE, socket.link(), "", BOTH_DIRECTIONS, 0, 0, ""));
        }
        if (state.state() == TCP_LISTEN || state.state() == TCP_CLOSE) {
            byte[] address = SocketState.address(socket.fd(), Nr.GETSOCKNAME);
            if (address.length > 0 && !SocketState.host(address).isLoopbackAddress()) {
                InetAddress host = SocketState.host(address);
                findings.warn(
                        Obstacle.DESCRIPTOR,
                        socket.first().pid(),
                        "a port is open on " + (host.isAnyLocalAddress() ? "all addresses" : host.getHostAddress())
                                + "; later connections need the address of the new home");
            }
            return unconnected(socket, state);
        }
        if (!keys.contains(state.peer())) {
            throw new Unmovable(Obstacle.OUTSIDER, "is a connection from " + state.key() + ", outside the job");
        }
        boolean isSteady =
                List.of(TCP_ESTABLISHED, TCP_FIN_WAIT2, TCP_CLOSE_WAIT).contains(state.state());
        if (!isSteady || !isAcknowledged(socket.fd())) {
            throw new Unmovable(Obstacle.BUSY, "has bytes that its peer has not received yet");
        }
        return end(socket, state);
    }

    /** Waits until all sent bytes of a job's TCP sockets are in the queues of their receivers, for at most 250 ms. */
    static void awaitDelivery(List<Description> all) {
        List<Description> sockets = all.stream().filter(SocketStates::isTcp).toList();
        for (int i = 0; i < 50 && !sockets.stream().allMatch(socket -> isAcknowledged(socket.fd())); i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private static boolean isAcknowledged(int fd) {
        return FileCalls.number(fd, SIOCOUTQ) == 0;
    }

    private static OpenFile.Content unconnected(Description socket, SocketState state) throws Unmovable {
        boolean listens = state.state() == TCP_LISTEN;
        if (listens && state.waiting() > 0) {
            throw new Unmovable(Obstacle.BUSY, "has connections that are not accepted yet");
        }
        return new OpenFile.Unconnected(
                kind(socket.fd()),
                SocketState.address(socket.fd(), Nr.GETSOCKNAME),
                listens ? state.backlog() : -1,
                state.file());
    }

    private static OpenFile.Content end(Description socket, SocketState state) throws Unmovable {
        int bytes = FileCalls.number(socket.fd(), FIONREAD);
        ByteBuffer queued = struct(bytes);
        if (bytes > 0 && RUNTIME.call(Nr.RECVFROM, socket.fd(), queued, bytes, MSG_PEEK | MSG_DONTWAIT) != bytes) {
            throw new Unmovable(Obstacle.BUSY, "has bytes that cannot be copied");
        }
        return new OpenFile.SocketEnd(
                kind(socket.fd()),
                state.key(),
                state.peer(),
                head(queued, bytes),
                state.shutdown(),
                SocketState.address(socket.fd(), Nr.GETSOCKNAME),
                SocketState.address(socket.fd(), Nr.GETPEERNAME));
    }

    private static OpenFile.SocketKind kind(int fd) {
        List<OpenFile.SocketOption> options = new ArrayList<>();
        OPTIONS_BY_LEVEL.forEach((level, names) -> names.forEach(name -> {
            ByteBuffer value = struct(OPTION_BYTES);
            ByteBuffer length = ints(OPTION_BYTES);
            if (RUNTIME.call(Nr.GETSOCKOPT, fd, level, name, value, length) == 0) {
                options.add(new OpenFile.SocketOption(level, name, head(value, length.getInt(0))));
            }
        }));
        return new OpenFile.SocketKind(Descriptors.option(fd, SO_DOMAIN), Descriptors.option(fd, SO_TYPE), options);
    }
}
