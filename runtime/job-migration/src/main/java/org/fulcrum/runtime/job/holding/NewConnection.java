package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_SETFL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET6;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;

/** Connects the two ends of a job's TCP connection again. The methods return descriptors of the agent. */
final class NewConnection {
    private static final String ACTION = "connecting two sockets";
    private static final int IPV4_BYTES = 16;
    private static final int IPV6_BYTES = 28;
    private static final int PORT = 2;
    private static final int IPV6_HOST = 8;
    private static final byte[] MAPPED_PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};
    private static final byte[] LOOPBACK = {127, 0, 0, 1};
    private static final int TIMEOUT_SECONDS = 2;

    private final UserAgent agent;

    /** The two new sockets. Both have SO_REUSEADDR, so that the job's listeners can still get their ports. */
    record Ends(int near, int far) {}

    NewConnection(UserAgent agent) {
        this.agent = agent;
    }

    /**
     * Gives both ends their families, and their addresses and ports if this node can. Otherwise the connection gets new
     * ports on the loopback address.
     */
    Ends connect(SocketEnd near, Optional<SocketEnd> far) {
        int nearDomain = near.kind().domain();
        int farDomain = far.map(end -> end.kind().domain()).orElse(nearDomain);
        if (near.peerAddress().length > 0) {
            try {
                return connect(
                        near.address(),
                        far.map(SocketEnd::address).orElse(near.peerAddress()),
                        far.map(SocketEnd::peerAddress).orElse(near.address()));
            } catch (KernelException taken) {
                // An address belongs to the old home, or another process has a port.
            }
        }
        boolean isIpv6 = near.address().length == IPV6_BYTES
                && !Arrays.equals(
                        near.address(),
                        IPV6_HOST,
                        IPV6_HOST + MAPPED_PREFIX.length,
                        MAPPED_PREFIX,
                        0,
                        MAPPED_PREFIX.length);
        return connect(loopback(nearDomain, isIpv6), loopback(farDomain, isIpv6), loopback(farDomain, isIpv6));
    }

    private static byte[] loopback(int domain, boolean isIpv6) {
        if (domain == AF_INET) {
            return struct(IPV4_BYTES)
                    .putShort(0, (short) AF_INET)
                    .put(4, LOOPBACK)
                    .array();
        }
        ByteBuffer address = struct(IPV6_BYTES).putShort(0, (short) AF_INET6);
        int last = IPV6_HOST + MAPPED_PREFIX.length;
        return (isIpv6
                        ? address.put(last + 3, (byte) 1)
                        : address.put(IPV6_HOST, MAPPED_PREFIX).put(last, LOOPBACK))
                .array();
    }

    /** The address {@code target} is {@code near} in the family of the far end. */
    private Ends connect(byte[] near, byte[] far, byte[] target) {
        int listener = socket(near);
        int client = socket(far);
        try {
            agent.require(ACTION, Nr.BIND, listener, near, near.length);
            agent.require(ACTION, Nr.LISTEN, listener, 1);
            agent.require(ACTION, Nr.BIND, client, far, far.length);
            ByteBuffer withPort = struct(target.length).put(0, target).putShort(PORT, portOf(listener));
            agent.require(ACTION, Nr.CONNECT, client, withPort, target.length);
            agent.require(ACTION, Nr.FCNTL, client, F_SETFL, O_NONBLOCK);
            ByteBuffer accepted = struct(IPV6_BYTES);
            int server = agent.require(ACTION, Nr.ACCEPT4, listener, accepted, ints(IPV6_BYTES), O_NONBLOCK);
            ByteBuffer expected = struct(IPV6_BYTES);
            agent.require(ACTION, Nr.GETSOCKNAME, client, expected, ints(IPV6_BYTES));
            if (accepted.getShort(PORT) != expected.getShort(PORT) || !Arrays.equals(host(accepted), host(expected))) {
                throw new IllegalStateException("another process has connected to a port of the job");
            }
            return new Ends(server, client);
        } catch (KernelException e) {
            agent.call(Nr.CLOSE, client);
            throw e;
        } finally {
            agent.call(Nr.CLOSE, listener);
        }
    }

    /** Returns the host of an address in the form of IPv6. */
    private static byte[] host(ByteBuffer address) {
        ByteBuffer host = struct(MAPPED_PREFIX.length + LOOPBACK.length);
        return (address.getShort(0) == AF_INET
                        ? host.put(MAPPED_PREFIX).putInt(address.getInt(4))
                        : host.put(0, address, IPV6_HOST, host.capacity()))
                .array();
    }

    private int socket(byte[] address) {
        int fd = agent.require(ACTION, Nr.SOCKET, address[0], SOCK_STREAM);
        agent.require(ACTION, Nr.SETSOCKOPT, fd, SOL_SOCKET, SO_REUSEADDR, ints(1), Integer.BYTES);
        agent.require(ACTION, Nr.SETSOCKOPT, fd, SOL_SOCKET, SO_SNDTIMEO, longs(TIMEOUT_SECONDS, 0), 2 * Long.BYTES);
        return fd;
    }

    private short portOf(int socket) {
        ByteBuffer address = struct(IPV6_BYTES);
        agent.require(ACTION, Nr.GETSOCKNAME, socket, address, ints(IPV6_BYTES));
        return address.getShort(PORT);
    }
}
