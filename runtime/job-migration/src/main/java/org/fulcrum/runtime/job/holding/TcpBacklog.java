package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCOUTQ;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_BUF_LOCK;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVBUFFORCE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Descriptors;

/**
 * Lets the receivers of TCP connections take all bytes that are on their way. Only a receiver's bytes can be read
 * without taking them. Closing gives the receivers their old buffers back; the bytes stay.
 */
final class TcpBacklog implements AutoCloseable {
    private static final int MAX_POLLS = 100;
    private static final long POLL_NANOS = 5_000_000;

    /** Room for the kernel's own structures, beyond twice the bytes. */
    private static final int SPARE_BYTES = 1 << 20;

    private final Agent root;
    private final List<Runnable> undoSteps = new ArrayList<>();

    /** The agent must be one of root, because the buffers may exceed the limit for users. */
    TcpBacklog(Agent root) {
        this.root = root;
    }

    /** Delivers the bytes between the sockets of a frozen job. Waits at most 0.5 s. */
    static void deliver(List<Integer> sockets, HoldingReader job, Agent root) {
        List<Integer> receivers = sockets.stream()
                .filter(fd -> FileCalls.number(fd, FIONREAD) > 0)
                .toList();
        List<Integer> withoutPeer = receivers.stream()
                .filter(fd -> !job.hasSocket(SocketState.ofTcp(fd).peer()))
                .toList();
        IntSupplier unsent = () -> IntStream.concat(
                        sockets.stream().mapToInt(fd -> FileCalls.number(fd, SIOCOUTQ)),
                        withoutPeer.stream()
                                .flatMapToInt(fd -> SocketState.unsentOfClosedPeer(
                                        fd, job.scope().network())
                                        .stream()))
                .max()
                .orElse(0);
        int bytes = unsent.getAsInt();
        if (bytes > 0) {
            try (TcpBacklog backlog = new TcpBacklog(root)) {
                receivers.forEach(fd -> backlog.makeRoom(fd, (long) FileCalls.number(fd, FIONREAD) + bytes));
                await(() -> unsent.getAsInt() == 0, receivers);
            }
        }
    }

    void makeRoom(int receiver, long bytes) {
        int size = Descriptors.option(receiver, SO_RCVBUF);
        int locks = Descriptors.option(receiver, SO_BUF_LOCK);
        setSize(receiver, Math.max(size, 4 * bytes + SPARE_BYTES));
        undoSteps.add(() -> {
            setSize(receiver, size);
            Descriptors.setOption(receiver, SOL_SOCKET, SO_BUF_LOCK, locks);
        });
    }

    private void setSize(int fd, long bytes) {
        int given = root.give(fd);
        root.call(
                Nr.SETSOCKOPT,
                given,
                SOL_SOCKET,
                SO_RCVBUFFORCE,
                ints((int) Math.min(Integer.MAX_VALUE, bytes / 2)),
                Integer.BYTES);
        root.call(Nr.CLOSE, given);
    }

    /** Waits until the senders have no bytes left. A look at a receiver makes it announce its room. */
    static void await(BooleanSupplier isSent, List<Integer> receivers) {
        for (int i = 0; i < MAX_POLLS && !isSent.getAsBoolean(); i++) {
            receivers.forEach(fd -> RUNTIME.call(Nr.RECVFROM, fd, struct(1), 1, MSG_PEEK | MSG_DONTWAIT));
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public void close() {
        undoSteps.forEach(Runnable::run);
    }
}
