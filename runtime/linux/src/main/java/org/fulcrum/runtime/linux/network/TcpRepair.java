package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.PollEvents.POLLRDHUP;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_RD;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_WR;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQ;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQNSD;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_BUF_LOCK;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PEERNAME;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVBUFFORCE;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUFFORCE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSING;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_FIN_WAIT1;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_FIN_WAIT2;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_INFO;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_LAST_ACK;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_MAXSEG;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_NODELAY;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_QUEUE_SEQ;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_REPAIR;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_REPAIR_OPTIONS;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_REPAIR_QUEUE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_REPAIR_WINDOW;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_SYN_SENT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Set;
import java.util.function.BiPredicate;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * Reads and creates the ends of TCP connections without their peers, with TCP_REPAIR. Failures throw
 * {@link KernelException}.
 */
public final class TcpRepair {
    static final int SEND_QUEUE = 2;
    static final int RECEIVE_QUEUE = 1;
    private static final int ON = 1;
    private static final int OFF_WITH_PROBE = 0;
    private static final int OFF = -1;
    private static final int HAS_SACK = 2;
    private static final int HAS_SCALES = 4;
    private static final int OPTION_SEGMENT = 2;
    private static final int OPTION_SCALES = 3;
    private static final int OPTION_SACK = 4;
    private static final int WINDOW_BYTES = 20;
    private static final int MAX_SEGMENT_BYTES = 32_767;
    private static final int MAX_ADDRESS_BYTES = 28;
    private static final int PART_BYTES = 32 << 10;
    private static final int SPARE_BYTES = 1 << 20;
    private static final Set<Integer> WRITING_ENDED = Set.of(TCP_FIN_WAIT1, TCP_FIN_WAIT2, TCP_CLOSING, TCP_LAST_ACK);

    private TcpRepair() {}

    static byte[] get(int fd, int level, int option, int bytes) {
        ByteBuffer value = struct(bytes);
        RUNTIME.require(
                "reading option " + option + " of a connection", Nr.GETSOCKOPT, fd, level, option, value, ints(bytes));
        return head(value, bytes);
    }

    private static int get(int fd, int option) {
        return ByteBuffer.wrap(get(fd, IPPROTO_TCP, option, Integer.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
    }

    static void set(int fd, int option, int value) {
        Kernel.check(
                Descriptors.setOption(fd, IPPROTO_TCP, option, value), "setting option " + option + " of a connection");
    }

    /** Returns the state of TCP in which a socket is. */
    static int stateOf(int fd) {
        return get(fd, IPPROTO_TCP, TCP_INFO, 1)[0];
    }

    static int scalesOf(int fd) {
        return Byte.toUnsignedInt(get(fd, IPPROTO_TCP, TCP_INFO, Long.BYTES)[6]);
    }

    public static byte[] addressOf(int fd) {
        ByteBuffer address = struct(MAX_ADDRESS_BYTES);
        ByteBuffer length = ints(MAX_ADDRESS_BYTES);
        RUNTIME.require("getsockname", Nr.GETSOCKNAME, fd, address, length);
        return head(address, length.getInt(0));
    }

    /** Returns the struct sockaddr of the peer, also while the socket connects; empty without a peer. */
    private static byte[] peerOf(int fd) {
        ByteBuffer peer = struct(addressOf(fd).length);
        return head(
                peer,
                RUNTIME.call(Nr.GETSOCKOPT, fd, SOL_SOCKET, SO_PEERNAME, peer, ints(peer.capacity())) == 0
                        ? peer.capacity()
                        : 0);
    }

    /** Returns whether a socket is connected to one of some hosts and ports, or connects to one. */
    public static boolean leadsTo(int fd, BiPredicate<InetAddress, Integer> ends) {
        byte[] peer = peerOf(fd);
        return peer.length > 0
                && stateOf(fd) != TCP_CLOSE
                && ends.test(hostOf(peer), (int) ByteBuffer.wrap(peer).getChar(2));
    }

    /** Returns the host of an address of IPv4 or IPv6. */
    public static InetAddress hostOf(byte[] address) {
        try {
            return InetAddress.getByAddress(
                    address[0] == AF_INET ? Arrays.copyOfRange(address, 4, 8) : Arrays.copyOfRange(address, 8, 24));
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(wrongLength);
        }
    }

    /** Returns whether a socket has sent bytes that its peer has not confirmed. */
    public static boolean awaitsConfirmation(int fd) {
        return FileCalls.number(fd, SIOCOUTQ) > FileCalls.number(fd, SIOCOUTQNSD);
    }

    static void begin(int fd) {
        set(fd, TCP_REPAIR, ON);
    }

    static void end(int fd) {
        set(fd, TCP_REPAIR, OFF);
    }

    static int sequenceOf(int fd, int queue) {
        set(fd, TCP_REPAIR_QUEUE, queue);
        return get(fd, TCP_QUEUE_SEQ);
    }

    static void setSequence(int fd, int queue, int sequence) {
        set(fd, TCP_REPAIR_QUEUE, queue);
        set(fd, TCP_QUEUE_SEQ, sequence);
    }

    /** Reads an end, and leaves it as it was. */
    public static TcpState read(int fd) {
        int reuses = Descriptors.option(fd, SO_REUSEADDR);
        byte[] info = get(fd, IPPROTO_TCP, TCP_INFO, Long.BYTES);
        begin(fd);
        try {
            boolean isConnecting = info[0] == TCP_SYN_SENT;
            return new TcpState(
                    addressOf(fd),
                    peerOf(fd),
                    isConnecting,
                    readSending(fd, WRITING_ENDED.contains((int) info[0])),
                    readReceiving(fd),
                    new TcpState.Terms(
                            get(fd, TCP_MAXSEG),
                            info[5],
                            scalesOf(fd),
                            get(fd, IPPROTO_TCP, TCP_REPAIR_WINDOW, WINDOW_BYTES),
                            Descriptors.option(fd, SO_BUF_LOCK)));
        } finally {
            set(fd, TCP_REPAIR_QUEUE, 0);
            end(fd);
            Descriptors.setOption(fd, SOL_SOCKET, SO_REUSEADDR, reuses);
        }
    }

    /** The first packet in the queue may have confirmed bytes. Those are left out. */
    private static TcpState.Queue readSending(int fd, boolean hasEnded) {
        int unsent = FileCalls.number(fd, SIOCOUTQNSD);
        int bytes = Math.max(0, FileCalls.number(fd, SIOCOUTQ) - (hasEnded ? 1 : 0));
        int end = sequenceOf(fd, SEND_QUEUE) - (hasEnded ? 1 : 0);
        return new TcpState.Queue(
                end - bytes, peek(fd, bytes, SPARE_BYTES), unsent, hasEnded, Descriptors.option(fd, SO_SNDBUF));
    }

    /** The peer's end of the stream has a sequence number too. The bytes are shifted by that one. */
    private static TcpState.Queue readReceiving(int fd) {
        int bytes = FileCalls.number(fd, FIONREAD);
        ByteBuffer events = ints(fd, POLLRDHUP);
        RUNTIME.call(Nr.POLL, events, 1, 0);
        return new TcpState.Queue(
                sequenceOf(fd, RECEIVE_QUEUE) - bytes,
                peek(fd, bytes, 0),
                0,
                (events.getChar(6) & POLLRDHUP) != 0,
                Descriptors.option(fd, SO_RCVBUF));
    }

    private static byte[] peek(int fd, int bytes, int spareBytes) {
        if (bytes == 0) {
            return new byte[0];
        }
        ByteBuffer all = struct(bytes + spareBytes);
        int got = RUNTIME.require(
                "reading the queue of a connection", Nr.RECVFROM, fd, all, all.capacity(), MSG_PEEK | MSG_DONTWAIT);
        if (got < bytes) {
            throw new KernelException("reading the whole queue of a connection", Errno.EAGAIN);
        }
        return Arrays.copyOfRange(head(all, got), got - bytes, got);
    }

    /**
     * Turns a new socket that does not block into an end. The socket gets SO_REUSEADDR, so that a listener can still
     * get its port.
     */
    public static void restore(int fd, TcpState state) {
        begin(fd);
        setSequence(fd, SEND_QUEUE, state.sending().sequence() - (state.isConnecting() ? 1 : 0));
        bind(fd, state.address());
        if (state.isConnecting()) {
            end(fd);
            long result = RUNTIME.call(Nr.CONNECT, fd, state.peerAddress(), state.peerAddress().length);
            Kernel.check(result == -Errno.EINPROGRESS ? 0 : result, "connecting to another part");
        } else {
            setSequence(fd, RECEIVE_QUEUE, state.receiving().sequence());
            limitSegments(fd, state.terms()); // after the connect, segments would stay at 536 bytes
            connect(fd, state.peerAddress());
            setOptions(fd, state.terms());
            fill(fd, state);
        }
        Descriptors.setOption(fd, SOL_SOCKET, SO_REUSEADDR, 1);
    }

    /** With a large MTU, TCP_MAXSEG reports a size that it does not accept. */
    static void limitSegments(int fd, TcpState.Terms terms) {
        set(fd, TCP_MAXSEG, Math.min(terms.segmentBytes(), MAX_SEGMENT_BYTES));
    }

    static void bind(int fd, byte[] address) {
        RUNTIME.require("binding a connection", Nr.BIND, fd, address, address.length);
    }

    static void connect(int fd, byte[] address) {
        RUNTIME.require("restoring a connection", Nr.CONNECT, fd, address, address.length);
    }

    private static void setOptions(int fd, TcpState.Terms terms) {
        setRepairOption(fd, OPTION_SEGMENT, terms.segmentBytes());
        if ((terms.options() & HAS_SCALES) != 0) {
            setRepairOption(fd, OPTION_SCALES, (terms.scales() & 0xf) | (terms.scales() >> 4) << 16);
        }
        if ((terms.options() & HAS_SACK) != 0) {
            setRepairOption(fd, OPTION_SACK, 0);
        }
    }

    private static void setRepairOption(int fd, int code, int value) {
        RUNTIME.require(
                "restoring an option of TCP",
                Nr.SETSOCKOPT,
                fd,
                IPPROTO_TCP,
                TCP_REPAIR_OPTIONS,
                ints(code, value),
                2 * Integer.BYTES);
    }

    /** The queue takes sent bytes only in the repair, and unsent bytes only after it. */
    private static void fill(int fd, TcpState state) {
        TcpState.Queue out = state.sending();
        int sent = out.bytes().length - Math.max(0, out.unsent() - (out.hasEnded() ? 1 : 0));
        setBuffers(
                fd, 2 * out.bytes().length + SPARE_BYTES, 2 * state.receiving().bytes().length + SPARE_BYTES);
        set(fd, TCP_REPAIR_QUEUE, RECEIVE_QUEUE);
        write(fd, state.receiving().bytes(), 0, state.receiving().bytes().length);
        RUNTIME.require(
                "restoring a window",
                Nr.SETSOCKOPT,
                fd,
                IPPROTO_TCP,
                TCP_REPAIR_WINDOW,
                state.terms().window(),
                WINDOW_BYTES);
        set(fd, TCP_REPAIR_QUEUE, SEND_QUEUE);
        write(fd, out.bytes(), 0, sent);
        if (out.hasEnded() && out.unsent() == 0) {
            Kernel.call(Nr.SHUTDOWN, fd, SHUT_WR);
        }
        set(fd, TCP_REPAIR_QUEUE, 0);
        end(fd);
        write(fd, out.bytes(), sent, out.bytes().length);
        if (out.hasEnded()) {
            Kernel.call(Nr.SHUTDOWN, fd, SHUT_WR);
        }
        if (state.receiving().hasEnded()) {
            Kernel.call(Nr.SHUTDOWN, fd, SHUT_RD);
        }
        setBuffers(fd, out.bufferBytes() / 2, state.receiving().bufferBytes() / 2); // the kernel doubles a given size
        Descriptors.setOption(fd, SOL_SOCKET, SO_BUF_LOCK, state.terms().bufferLocks());
    }

    static void setBuffers(int fd, int sendBytes, int receiveBytes) {
        Descriptors.setOption(fd, SOL_SOCKET, SO_SNDBUFFORCE, sendBytes);
        Descriptors.setOption(fd, SOL_SOCKET, SO_RCVBUFFORCE, receiveBytes);
    }

    static void write(int fd, byte[] bytes, int from, int to) {
        for (int done = from; done < to; ) {
            byte[] part = Arrays.copyOfRange(bytes, done, Math.min(to, done + PART_BYTES));
            done += RUNTIME.require(
                    "filling the queue of a connection", Nr.SENDTO, fd, part, part.length, MSG_DONTWAIT | MSG_NOSIGNAL);
        }
    }

    /**
     * Lets an end greet its peer and send its bytes now, instead of after a timeout. Also ends a repair that a dead
     * runtime has begun.
     */
    public static void wake(int fd) {
        int reuses = Descriptors.option(fd, SO_REUSEADDR);
        if (Descriptors.setOption(fd, IPPROTO_TCP, TCP_REPAIR, ON) == 0) { // fails for a listener
            set(fd, TCP_REPAIR_QUEUE, 0);
            set(fd, TCP_REPAIR, OFF_WITH_PROBE);
            Descriptors.setOption(fd, SOL_SOCKET, SO_REUSEADDR, Math.min(1, reuses));
            int sendsAtOnce = get(fd, TCP_NODELAY);
            set(fd, TCP_NODELAY, 1);
            set(fd, TCP_NODELAY, sendsAtOnce);
        }
    }
}
