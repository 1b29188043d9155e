package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.TcpSockets;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;

/** A live connection that a move will reset. Holds no descriptor, so the job can still close the connection. */
public record OutsideConnection(List<Holder> holders, String link, OutsidePeer peer) {
    private static final Set<Integer> READS = Set.of(Nr.READ, Nr.READV, Nr.RECVFROM, Nr.RECVMSG);
    private static final Set<Integer> POLLS =
            Set.of(Nr.POLL, Nr.PPOLL, Nr.SELECT, Nr.PSELECT6, Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT);
    private static final int ADDRESS_BYTES = 16;

    /** Returns whether a reset now would probably interrupt no request. A closed connection is quiet. */
    public boolean isQuiet() {
        try (DescriptorPool pool = new DescriptorPool()) {
            return copy(pool).stream().allMatch(this::isQuiet);
        }
    }

    private boolean isQuiet(int fd) {
        if (peer instanceof OutsidePeer.Tcp && SocketState.hasEnded(fd)) {
            return true;
        }
        return FileCalls.number(fd, FIONREAD) == 0
                && SocketState.isAcknowledged(fd)
                && (peer instanceof OutsidePeer.Tcp ? TcpActivity.of(fd).isQuiet(this::mayBeAwaited) : !mayBeAwaited());
    }

    private OptionalInt copy(DescriptorPool pool) {
        return holders.stream()
                .mapToInt(holder -> pool.add(Descriptors.copyFromProcess(
                        pool.add(ProcessId.of(holder.pid()).open()), holder.number())))
                .filter(fd -> FileCalls.link(RUNTIME, "/proc/self/fd/" + fd).equals(link))
                .findFirst();
    }

    private boolean mayBeAwaited() {
        return holders.stream()
                .anyMatch(holder -> ProcFs.threads(holder.pid()).stream()
                        .anyMatch(tid -> mayAwait(ProcFs.text(tid, "syscall").orElse(""), holder.number())));
    }

    /**
     * Reads /proc/TID/syscall. A continued poll(2) has an address as its first argument, and a continued sleep a clock.
     */
    static boolean mayAwait(String call, int descriptor) {
        List<String> words = List.of(call.split(" ", -1));
        if (words.size() < 2) {
            return false;
        }
        int nr = Integer.parseInt(words.getFirst());
        long first = Long.parseUnsignedLong(words.get(1).substring("0x".length()), 16);
        return READS.contains(nr)
                ? first == descriptor
                : POLLS.contains(nr) && first != 0 || nr == Nr.RESTART_SYSCALL && first > Short.MAX_VALUE;
    }

    /**
     * Sends the peer a TCP reset, so that it frees its licence, and takes no unfinished upload for a whole one.
     *
     * @param relays the processes that carry the connections of a job network to the outside
     */
    public void abort(List<Integer> relays) {
        if (peer instanceof OutsidePeer.Tcp(InetAddress address, int port)) {
            try (DescriptorPool pool = new DescriptorPool()) {
                Stream.concat(
                                copy(pool).stream().boxed(),
                                TcpSockets.of(relays, pool).stream()
                                        .filter(fd -> TcpRepair.leadsTo(
                                                fd, (host, number) -> host.equals(address) && number == port)))
                        .forEach(fd -> RUNTIME.call(Nr.CONNECT, fd, struct(ADDRESS_BYTES), ADDRESS_BYTES)); // AF_UNSPEC
            }
        }
    }
}
