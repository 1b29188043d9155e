package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQ;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DIAG_BY_FAMILY;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE_WAIT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_FIN_WAIT2;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_INFO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.network.TcpTable;

/**
 * The state of a socket of a job.
 *
 * @param state a state of TCP; Unix sockets use them too
 * @param key names this end
 * @param peer key of the other end; empty if that end is closed or not accepted yet
 * @param shutdown 1 if reading is shut down, plus 2 if writing is
 * @param waiting for a listener, the number of connections that are not accepted yet
 * @param file for a Unix socket with a path, its {@code FileStatus.socketKey}; else empty
 */
public record SocketState(int state, String key, String peer, int shutdown, int waiting, int backlog, String file) {
    private static final int ANSWER_BYTES = 256;
    private static final int SHOW_FILE_PEER_AND_QUEUES = 0x2 | 0x4 | 0x10;
    private static final int REQUEST_BYTES = 40;
    private static final int FIRST_ATTRIBUTE = 32;
    private static final int FILE = 1;
    private static final int PEER = 2;
    private static final int QUEUES = 4;
    private static final int SHUTDOWN = 6;
    private static final int WRITING = 2;

    /** Asks the kernel about a Unix socket through a socket of sock_diag(7). Returns empty if that finds none. */
    public static Optional<SocketState> ofUnix(long inode, int link) {
        ByteBuffer answer = struct(ANSWER_BYTES);

        ByteBuffer request = ints(
                REQUEST_BYTES,
                SOCK_DIAG_BY_FAMILY | 1 << 16,
                0,
                0,
                AF_UNIX,
                -1,
                (int) inode,
                SHOW_FILE_PEER_AND_QUEUES,
                -1,
                -1);
        RUNTIME.require("sock_diag", Nr.WRITE, link, request, REQUEST_BYTES);
        RUNTIME.require("sock_diag", Nr.READ, link, answer, ANSWER_BYTES);
        if (answer.getShort(4) != SOCK_DIAG_BY_FAMILY) {
            return Optional.empty();
        }
        Map<Integer, Integer> places = new HashMap<>();
        for (int at = FIRST_ATTRIBUTE; at < answer.getInt(0); at += (answer.getChar(at) + 3) & ~3) {
            places.put((int) answer.getChar(at + 2), at + 4);
        }
        int zeros = ANSWER_BYTES - Long.BYTES;
        int peer = answer.getInt(places.getOrDefault(PEER, zeros));
        int queues = places.getOrDefault(QUEUES, zeros);
        int file = places.getOrDefault(FILE, zeros);
        return Optional.of(new SocketState(
                answer.get(18),
                Long.toString(inode),
                peer == 0 ? "" : Integer.toUnsignedString(peer),
                answer.get(places.getOrDefault(SHUTDOWN, zeros)),
                answer.getInt(queues),
                answer.getInt(queues + 4),
                places.containsKey(FILE) ? answer.getInt(file + 4) + ":" + answer.getInt(file) : ""));
    }

    public static SocketState ofTcp(int fd) {
        ByteBuffer info = struct(ANSWER_BYTES);
        RUNTIME.require("TCP_INFO", Nr.GETSOCKOPT, fd, IPPROTO_TCP, TCP_INFO, info, ints(ANSWER_BYTES));
        String own = endpoint(address(fd, Nr.GETSOCKNAME));
        String other = endpoint(address(fd, Nr.GETPEERNAME));
        int state = info.get(0);
        return new SocketState(
                state,
                own + " to " + other,
                other + " to " + own,
                state == TCP_FIN_WAIT2 ? WRITING : 0,
                info.getInt(24),
                info.getInt(28),
                "");
    }

    /**
     * Returns how many bytes the other end of a connection within the job has not sent yet, if its last process has
     * closed it. The kernel keeps such an end until it has sent them.
     */
    public static OptionalInt unsentOfClosedPeer(int fd, NetworkNamespace network) {
        byte[] own = address(fd, Nr.GETSOCKNAME);
        byte[] peer = address(fd, Nr.GETPEERNAME);
        if (peer.length == 0
                || !TcpRepair.hostOf(peer).isLoopbackAddress()
                        && !TcpRepair.hostOf(peer).equals(TcpRepair.hostOf(own))) {
            return OptionalInt.empty();
        }
        Optional<TcpTable.Row> other = TcpTable.of(network).stream()
                .filter(row -> row.port() == port(peer) && row.peerPort() == port(own))
                .findFirst();
        if (other.isEmpty()) {
            return ofTcp(fd).state == TCP_CLOSE_WAIT ? OptionalInt.of(0) : OptionalInt.empty();
        }
        return other.get().hasDescriptor() || other.get().isNotAccepted()
                ? OptionalInt.empty()
                : OptionalInt.of((int) other.get().unconfirmedBytes());
    }

    /** Returns whether the peer of a TCP socket has closed or reset its end, and expects nothing more. */
    public static boolean hasEnded(int fd) {
        int state = ofTcp(fd).state;
        return state == TCP_CLOSE
                || state == TCP_CLOSE_WAIT
                        && isAcknowledged(fd)
                        && !TcpActivity.of(fd).mayUpload();
    }

    public static int port(byte[] address) {
        return ByteBuffer.wrap(address).getChar(2);
    }

    /** Returns the struct sockaddr of getsockname(2) or getpeername(2); empty if there is none. */
    public static byte[] address(int fd, int nr) {
        ByteBuffer address = struct(ANSWER_BYTES);
        ByteBuffer length = ints(ANSWER_BYTES);
        boolean exists = RUNTIME.call(nr, fd, address, length) == 0
                && (address.getShort(0) == AF_UNIX ? length.getInt(0) > Short.BYTES : address.getShort(2) != 0);
        return head(address, exists ? length.getInt(0) : 0);
    }

    /** Returns the path in the address of a Unix socket; empty for an abstract address. */
    public static String path(int fd, int nr) {
        return SystemCalls.text(ByteBuffer.wrap(address(fd, nr)), Short.BYTES);
    }

    private static String endpoint(byte[] address) {
        return address.length == 0 ? "" : TcpRepair.hostOf(address).getHostAddress() + ":" + port(address);
    }

    public static boolean isAcknowledged(int sender) {
        return FileCalls.number(sender, SIOCOUTQ) == 0;
    }
}
