package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_CMSG_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM_CLOEXEC;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Gives descriptors to a stopped process and copies some from it. Uses socket pairs that the process itself creates.
 * The runtime copies one end of each pair (pidfd_getfd(2)). So no file names, network namespaces or permissions are
 * needed. Confined to the tracer thread.
 */
public final class TraceeDescriptors {

    private final Injection injection;
    private final RemoteMemory memory;
    private final int pid;
    private final int leader;
    private final Registers registers;

    /** Creates an instance for a process. Its thread {@code leader} must be stopped and ready for injected calls. */
    public TraceeDescriptors(Injection injection, RemoteMemory memory, int pid, int leader, Registers registers) {
        this.injection = injection;
        this.memory = memory;
        this.pid = pid;
        this.leader = leader;
        this.registers = registers;
    }

    /**
     * A socket pair between the runtime and the process.
     *
     * @param runtimeFd descriptor in the runtime
     * @param processFd descriptor in the process
     */
    public record Pair(int runtimeFd, int processFd) {}

    /** Gives the process a copy of a descriptor of the runtime. Returns its number in the process. */
    public int give(int fd) {
        long at = injection.scratch() + ParasiteLayout.PAYLOAD_AREA;
        Pair channel = channel();
        try {
            Descriptors.send(channel.runtimeFd(), fd);
            memory.write(pid, at, Descriptors.message(at, -1));
            injection.callOrThrow(
                    leader, registers, "receiving a descriptor", Nr.RECVMSG, channel.processFd(), at, MSG_CMSG_CLOEXEC);
            return intAt(at + Descriptors.MESSAGE_DESCRIPTOR);
        } finally {
            closePairs(List.of(channel));
        }
    }

    /** Creates a pair over which the process can receive descriptors. */
    public Pair channel() {
        return pair(injection.scratch() + ParasiteLayout.PAYLOAD_AREA, SOCK_STREAM_CLOEXEC);
    }

    /**
     * Creates sequenced-packet socket pairs. In the process, their descriptors get numbers from {@code floor} upwards,
     * which programs do not normally use.
     */
    public List<Pair> pairs(int count, int floor) {
        List<Pair> pairs = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                pairs.add(pairAbove(floor));
            }
            return pairs;
        } catch (RuntimeException | Error e) {
            closePairs(pairs);
            throw e;
        }
    }

    private Pair pairAbove(int floor) {
        Pair low = pair(injection.scratch() + ParasiteLayout.PAYLOAD_AREA, SOCK_SEQPACKET_CLOEXEC);
        int pidfd = Descriptors.pidfd(pid);
        RuntimeSockets.markAndClose(Descriptors.copyFromProcess(pidfd, low.processFd()));
        Descriptors.close(pidfd);
        long high = injection.call(leader, registers, Nr.FCNTL, low.processFd(), F_DUPFD_CLOEXEC, floor);
        close(low.processFd());
        if (Kernel.failed(high)) {
            Descriptors.close(low.runtimeFd());
        }
        return new Pair(low.runtimeFd(), (int) Kernel.check(high, "raising a descriptor number in process " + pid));
    }

    /** Closes both ends of pairs that are not needed. */
    public void closePairs(List<Pair> pairs) {
        pairs.forEach(pair -> Descriptors.close(pair.runtimeFd())); // first, because the process may have been killed
        pairs.forEach(pair -> close(pair.processFd()));
    }

    /** Closes a descriptor of the process. */
    public void close(int fd) {
        injection.call(leader, registers, Nr.CLOSE, fd);
    }

    private Pair pair(long at, int type) {
        injection.callOrThrow(leader, registers, "socketpair", Nr.SOCKETPAIR, AF_UNIX, type, 0, at);
        int first = intAt(at);
        int second = intAt(at + 4);
        int pidfd = Descriptors.pidfd(pid);
        try {
            int runtimeFd = Descriptors.copyFromProcess(pidfd, first);
            if (Kernel.failed(runtimeFd)) {
                close(second);
            }
            Kernel.check(runtimeFd, "copying a descriptor of process " + pid);
            return new Pair(runtimeFd, second);
        } finally {
            Descriptors.close(pidfd);
            close(first);
        }
    }

    private int intAt(long address) {
        return ByteBuffer.wrap(memory.read(pid, address, 4))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
    }
}
