package org.fulcrum.runtime.job.caller;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** The runtime's connection to one end of a relayed stream (native-btl/keeper/pump.c). Used by one thread. */
public final class Pump implements AutoCloseable {
    private static final int STREAM = 10;
    private static final int PACKETS = 12;
    private static final int QUESTIONS = 14;
    private static final int HEAD_BYTES = 16;
    private static final int PACKET_BYTES = HEAD_BYTES + (64 << 10);
    private static final int TIMEOUT_MILLIS = 10_000;

    private final DescriptorPool pool = new DescriptorPool();
    private final NativeMemory buffer = new NativeMemory(PACKET_BYTES);
    private final int pidfd;
    private final int packets;

    /** The packets that the runtime creates, in the order of their numbers. */
    public enum Order {
        CONNECTED,
        GONE,
        FREE,
        STOP
    }

    /**
     * The state of a pump at the job's end.
     *
     * @param position bytes that the pump has written to the job's pipe, or has removed from it
     * @param isDiverted whether the output goes to the job's output file
     */
    public record State(long position, long unreadBytes, boolean isDiverted) {}

    /** Connects to a pump, which may have ended. */
    public Pump(ProcessId process) {
        pidfd = pool.add(process.open());
        packets = pool.add(Descriptors.copyFromProcess(pidfd, PACKETS));
        if (packets < 0 && !process.awaitEnd(TIMEOUT_MILLIS)) {
            close();
            throw new KernelException("connecting to a pump", -packets);
        }
    }

    /** Gives an agent the descriptors of a pump. {@code stream} is a descriptor of the runtime. */
    public static void prepare(Agent agent, int stream) {
        agent.require("dup3", Nr.DUP3, agent.give(stream), STREAM, 0);
        for (int runtimeEnd : List.of(PACKETS, QUESTIONS)) {
            ByteBuffer ends = ints(0, 0);
            agent.require("socketpair", Nr.SOCKETPAIR, AF_UNIX, SOCK_SEQPACKET, 0, ends);
            agent.require("dup3", Nr.DUP3, ends.getInt(0), runtimeEnd - 1, 0);
            agent.require("dup3", Nr.DUP3, ends.getInt(Integer.BYTES), runtimeEnd, 0);
        }
        agent.require("close_range", Nr.CLOSE_RANGE, 1, STREAM - 1, 0);
    }

    /** Returns a descriptor that is readable when {@link #receive} has a packet. */
    public int fd() {
        return packets;
    }

    /** Returns the pump's next packet without waiting. For a pump that has ended, this is {@code GONE}. */
    public Optional<byte[]> receive() {
        long bytes =
                packets < 0 ? 0 : Kernel.call(Nr.RECVFROM, packets, buffer.address(), PACKET_BYTES, MSG_DONTWAIT, 0, 0);
        return bytes == -Errno.EAGAIN
                ? Optional.empty()
                : Optional.of(bytes <= 0 ? packet(Order.GONE) : buffer.get(0, (int) bytes));
    }

    /** Returns whether a packet ends the relay. */
    public static boolean isLast(byte[] packet) {
        return packet[0] == packet(Order.GONE)[0];
    }

    private static byte[] packet(Order order) {
        return head(longs(List.of(Order.values()).indexOf(order), 0), HEAD_BYTES);
    }

    /** Sends an order, unless the pump has ended or takes no more packets. */
    public void order(Order order) {
        RUNTIME.call(Nr.SENDTO, packets, packet(order), HEAD_BYTES, MSG_NOSIGNAL | MSG_DONTWAIT);
    }

    /** Sends a packet of the other pump, unless this pump has ended. */
    public void send(byte[] packet) {
        buffer.put(0, packet, 0, packet.length);
        while (Kernel.call(Nr.SENDTO, packets, buffer.address(), packet.length, MSG_NOSIGNAL, 0, 0) == -Errno.EINTR) {}
    }

    /** Returns the state; empty if the pump has ended. Only one thread at a time may ask a pump. */
    public Optional<State> state() {
        try (DescriptorPool own = new DescriptorPool()) {
            int socket = own.add(Descriptors.copyFromProcess(pidfd, QUESTIONS));
            long question = System.nanoTime(); // an earlier runtime may have left its answer
            ByteBuffer answer = struct(4 * Long.BYTES);
            long result = RUNTIME.call(Nr.SENDTO, socket, longs(question), Long.BYTES, MSG_NOSIGNAL | MSG_DONTWAIT);
            while (result > 0 && answer.getLong(0) != question) {
                FileCalls.awaitEvents(socket, -1, TIMEOUT_MILLIS);
                result = RUNTIME.call(Nr.RECVFROM, socket, answer, answer.capacity(), MSG_DONTWAIT);
            }
            if (result == -Errno.EAGAIN) {
                throw new KernelException("asking a pump", Errno.ETIMEDOUT);
            }
            return result <= 0
                    ? Optional.empty()
                    : Optional.of(new State(answer.getLong(8), answer.getLong(16), answer.getLong(24) != 0));
        }
    }

    /** Returns the bytes in the pipe that the pump reads. */
    public byte[] queued() {
        try (DescriptorPool own = new DescriptorPool()) {
            return FileCalls.peek(own.add(
                    (int) Kernel.check(Descriptors.copyFromProcess(pidfd, STREAM), "reading the pipe of a pump")));
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
