package org.fulcrum.runtime.linux.trace;

import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.RemainingTimeout;

/** Knows how the kernel ends a system call when a tracer stops its thread. Thread-safe. */
public final class StoppedCalls {
    /**
     * Calls that the kernel ends with EINTR when a tracer stops their thread, although no signal has arrived
     * (signal(7)). Calls on sockets, from READ on in this list, end this way only if the socket has a timeout.
     */
    private static final Set<Integer> INTERRUPTED_WITHOUT_RESTART = Set.of(
            Nr.EPOLL_WAIT,
            Nr.EPOLL_PWAIT,
            Nr.EPOLL_PWAIT2,
            Nr.SEMOP,
            Nr.SEMTIMEDOP,
            Nr.MSGSND,
            Nr.MSGRCV,
            Nr.RT_SIGTIMEDWAIT,
            Nr.MQ_TIMEDSEND,
            Nr.MQ_TIMEDRECEIVE,
            Nr.IO_GETEVENTS,
            Nr.READ,
            Nr.READV,
            Nr.WRITE,
            Nr.WRITEV,
            Nr.PREADV2,
            Nr.PWRITEV2,
            Nr.SENDFILE,
            Nr.SPLICE,
            Nr.ACCEPT,
            Nr.ACCEPT4,
            Nr.CONNECT, // can be repeated: a second call waits for the connection in progress
            Nr.RECVFROM,
            Nr.RECVMSG,
            Nr.RECVMMSG,
            Nr.SENDTO,
            Nr.SENDMSG,
            Nr.SENDMMSG);

    private StoppedCalls() {}

    /** Returns whether calls with this number can block until another thread or process acts. */
    public static boolean mayWait(int nr) {
        return INTERRUPTED_WITHOUT_RESTART.contains(nr) || nr == Nr.WAIT4 || nr == Nr.WAITID;
    }

    /**
     * Returns whether a call ended with EINTR only because its thread was stopped. The kernel does not repeat such a
     * call.
     */
    public static boolean endedByTracer(Registers r) {
        return r.rax() == -Errno.EINTR && INTERRUPTED_WITHOUT_RESTART.contains((int) r.origRax())
                || hasReadOnlyTimeout(r);
    }

    /**
     * Returns whether a call ended with EINTR because the kernel could not write back its remaining time (fs/select.c,
     * poll_select_finish).
     */
    public static boolean hasReadOnlyTimeout(Registers r) {
        int argument = RemainingTimeout.selectTimeoutArgument((int) r.origRax());
        return r.rax() == -Errno.EINTR && argument >= 0 && r.argument(argument) != 0;
    }
}
