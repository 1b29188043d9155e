package org.fulcrum.runtime.job.socket;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelException;

/** How the threads of a job wait for a socket, in ascending order. */
enum SocketWait {
    NONE,
    /** An event loop watches the socket together with other descriptors. It does that between requests too. */
    AMONG_OTHERS,
    /** A thread waits only for this socket, probably for an answer. */
    ALONE;

    private static final int POLLFD_BYTES = 8;
    private static final int MAX_DESCRIPTORS = 1 << 16;

    static SocketWait of(List<Holder> holders) {
        return holders.stream()
                .flatMap(holder -> ProcFs.threads(holder.pid()).stream().map(tid -> of(tid, holder.number())))
                .max(Comparator.naturalOrder())
                .orElse(NONE);
    }

    /** Returns whether a thread waits for a socket, or an event loop will wait for it when its work is done. */
    static boolean isAwaited(List<Holder> holders) {
        return of(holders) != NONE
                || holders.stream()
                        .anyMatch(socket -> Holder.allOf(socket.pid()).stream()
                                .filter(other -> other.link().equals("anon_inode:[eventpoll]"))
                                .anyMatch(epoll -> watchedBy(epoll).contains(socket.number())));
    }

    private static Set<Integer> watchedBy(Holder epoll) {
        return epoll.info("tfd").stream()
                .map(entry -> Integer.parseInt(entry.getFirst()))
                .collect(Collectors.toSet());
    }

    private static SocketWait of(int tid, int descriptor) {
        try {
            Set<Integer> awaited = awaitedBy(tid);
            return !awaited.contains(descriptor) ? NONE : awaited.size() == 1 ? ALONE : AMONG_OTHERS;
        } catch (KernelException unreadable) {
            return NONE; // the call has ended, or is no poll
        }
    }

    /** Reads /proc/TID/syscall. A continued poll(2) still has its arguments, and its first one is an address. */
    private static Set<Integer> awaitedBy(int tid) {
        List<String> words = List.of(ProcFs.text(tid, "syscall").orElse("").split(" ", -1));
        if (words.size() < 4) {
            return Set.of();
        }
        long first = argument(words.get(1));
        long second = argument(words.get(2));
        return switch (Integer.parseInt(words.getFirst())) {
            case Nr.READ, Nr.READV, Nr.RECVFROM, Nr.RECVMSG, Nr.RECVMMSG -> Set.of((int) first);
            case Nr.POLL, Nr.PPOLL, Nr.RESTART_SYSCALL -> polled(tid, first, count(second));
            case Nr.SELECT, Nr.PSELECT6 ->
                BitSet.valueOf(new RemoteMemory().read(tid, second, Math.ceilDiv(count(first), Byte.SIZE))).stream()
                        .boxed()
                        .collect(Collectors.toSet());
            case Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT, Nr.EPOLL_PWAIT2 -> watchedBy(new Holder(tid, (int) first));
            default -> Set.of();
        };
    }

    private static Set<Integer> polled(int tid, long address, int count) {
        ByteBuffer entries = ByteBuffer.wrap(new RemoteMemory().read(tid, address, count * POLLFD_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        return IntStream.range(0, count)
                .mapToObj(i -> entries.getInt(i * POLLFD_BYTES))
                .filter(fd -> fd >= 0)
                .collect(Collectors.toSet());
    }

    private static int count(long argument) {
        return Math.clamp(argument & 0xffff_ffffL, 0, MAX_DESCRIPTORS); // the kernel reads an int
    }

    private static long argument(String word) {
        return Long.parseUnsignedLong(word.substring("0x".length()), 16);
    }
}
