package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_WR;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQ;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE_WAIT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_WINDOW_CLAMP;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * Takes connections out of the queue of a listener, and puts them into one again, without their peers. No packet may
 * enter or leave the namespace meanwhile.
 *
 * <p>A socket of the runtime plays the peer. Only the kernel chooses the listener's first sequence number. But after an
 * earlier connection with the same addresses, it chooses that connection's last number plus 65,537.
 */
public record ListenQueue(NetworkNamespace namespace) {
    private static final int SEQUENCE_STEP = 65_537;
    private static final int MAX_POLLS = 500;
    private static final long POLL_NANOS = 1_000_000;
    private static final String LOOPBACK = "lo";

    /** Takes the next connection. Returns nothing for one that its peer has reset. */
    public static Optional<TcpState> take(int listener, Consumer<TcpState> beforeLoss) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(RUNTIME.require("accepting a connection", Nr.ACCEPT4, listener, 0, 0, SOCK_CLOEXEC));
            Optional<TcpState> state =
                    TcpRepair.stateOf(fd) == TCP_CLOSE ? Optional.empty() : Optional.of(TcpRepair.read(fd));
            state.ifPresent(beforeLoss);
            TcpRepair.begin(fd); // closes without a packet
            return state;
        }
    }

    /** Returns whether this kernel can put a connection into a queue. Linux 6.1 cannot. */
    public boolean canBeFilled() {
        try (DescriptorPool pool = new DescriptorPool()) {
            int listener = socket(pool, AF_INET);
            TcpRepair.bind(listener, ints(AF_INET, 0x0100_007f, 0, 0).array());
            RUNTIME.require("listen", Nr.LISTEN, listener, 1);
            byte[] own = TcpRepair.addressOf(listener);
            byte[] peer = ByteBuffer.wrap(own.clone()).put(7, (byte) 2).array();
            TcpState.Queue queue = new TcpState.Queue(1 << 20, new byte[0], 0, false, 0);
            int client = connect(
                    pool,
                    new TcpState(own, peer, false, queue, queue, new TcpState.Terms(1_400, 0, 0, new byte[0], 0)));
            return TcpRepair.sequenceOf(client, TcpRepair.RECEIVE_QUEUE) == queue.sequence();
        }
    }

    /** Puts a connection into the queue of the listener that has its address. */
    public void add(TcpState state) {
        InetAddress peer = TcpRepair.hostOf(state.peerAddress());
        try (Devices devices = new Devices(namespace)) {
            devices.addAddress(LOOPBACK, peer, Integer.SIZE);
            try (DescriptorPool pool = new DescriptorPool()) {
                int client = connect(pool, state);
                int scales = TcpRepair.scalesOf(client);
                if (TcpRepair.sequenceOf(client, TcpRepair.RECEIVE_QUEUE)
                                != state.sending().sequence()
                        || (scales >> 4 | (scales & 0xf) << 4) != state.terms().scales()) {
                    throw new IllegalStateException(
                            "this kernel cannot rebuild a connection that is not accepted yet; for Open MPI, set OMPI_MCA_mpi_preconnect_all=1");
                }
            } finally {
                devices.removeAddress(LOOPBACK, peer);
            }
        }
    }

    private int socket(DescriptorPool pool, int domain) {
        int fd = pool.add(namespace.socket(domain, SOCK_STREAM, 0));
        RUNTIME.call(Nr.SETSOCKOPT, fd, SOL_SOCKET, SO_SNDTIMEO, longs(2, 0), 2 * Long.BYTES);
        return fd;
    }

    /** Returns the socket that plays the peer. It is in repair, so that it closes without a packet. */
    private int connect(DescriptorPool pool, TcpState state) {
        TcpState.Queue in = state.receiving();
        int first = in.sequence() - 1 - (in.hasEnded() ? 1 : 0);
        leaveTimeWait(state, state.sending().sequence() - 2 - SEQUENCE_STEP, first - 1_000);
        int client = socket(pool, state.address()[0]);
        TcpRepair.begin(client);
        TcpRepair.setSequence(client, TcpRepair.SEND_QUEUE, first);
        TcpRepair.bind(client, state.peerAddress());
        TcpRepair.end(client);
        TcpRepair.limitSegments(client, state.terms());
        TcpRepair.setBuffers(client, in.bytes().length + (1 << 20), 1 << 29);
        TcpRepair.set(
                client, TCP_WINDOW_CLAMP, 0xffff << (state.terms().scales() & 0xf)); // decides the scale of the window
        TcpRepair.connect(client, state.address());
        TcpRepair.write(client, in.bytes(), 0, in.bytes().length);
        if (in.hasEnded()) {
            Kernel.call(Nr.SHUTDOWN, client, SHUT_WR);
        }
        try {
            await(() -> FileCalls.number(client, SIOCOUTQ) == 0);
        } finally {
            TcpRepair.begin(client);
        }
        return client;
    }

    private void leaveTimeWait(TcpState state, int ownSequence, int peerSequence) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int own = repaired(pool, state.address(), state.peerAddress(), ownSequence, peerSequence);
            int peer = repaired(pool, state.peerAddress(), state.address(), peerSequence, ownSequence);
            TcpRepair.end(own);
            TcpRepair.end(peer);
            TcpRepair.wake(own);
            TcpRepair.wake(peer); // each end learns the window of the other

            Kernel.call(Nr.SHUTDOWN, own, SHUT_WR);
            await(() -> TcpRepair.stateOf(peer) == TCP_CLOSE_WAIT);
            Kernel.call(Nr.SHUTDOWN, peer, SHUT_WR);
            await(() -> TcpRepair.stateOf(peer) == TCP_CLOSE);
        }
    }

    private int repaired(DescriptorPool pool, byte[] address, byte[] peer, int sending, int receiving) {
        int fd = socket(pool, address[0]);
        TcpRepair.begin(fd);
        TcpRepair.setSequence(fd, TcpRepair.SEND_QUEUE, sending);
        TcpRepair.setSequence(fd, TcpRepair.RECEIVE_QUEUE, receiving);
        TcpRepair.bind(fd, address);
        TcpRepair.connect(fd, peer);
        return fd;
    }

    private static void await(BooleanSupplier condition) {
        for (int polls = 0; !condition.getAsBoolean(); polls++) {
            if (polls == MAX_POLLS) {
                throw new KernelException("rebuilding a connection that is not accepted yet", Errno.ETIMEDOUT);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
