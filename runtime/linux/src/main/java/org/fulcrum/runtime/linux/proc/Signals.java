package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTSTP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTTIN;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTTOU;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGWINCH;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Sends signals, and knows their default actions (signal(7)). Thread-safe. */
public final class Signals {

    /**
     * Cancels a blocked call of a mirror thread. glibc reserves this number and sends it only to threads of its own
     * process.
     */
    public static final int CANCEL = 33;

    private static final int MAX_SIGNAL = 64;

    /**
     * Signals that write a core file by default: SIGQUIT, SIGILL, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGXCPU, SIGXFSZ,
     * SIGSYS (signal(7)).
     */
    private static final long CORE_DUMP_SIGNALS =
            1L << 2 | 1L << 3 | 1L << 5 | 1L << 6 | 1L << 7 | 1L << 10 | 3L << 23 | 1L << 30;

    private Signals() {}

    /** Sends a signal to a process. Returns 0 or a negative errno. */
    public static long send(int pid, int signal) {
        return Kernel.call(Nr.KILL, pid, signal);
    }

    /** Sends a signal to one thread. Returns 0 or a negative errno. */
    public static long sendToThread(int pid, int tid, int signal) {
        return Kernel.call(Nr.TGKILL, pid, tid, signal);
    }

    /**
     * Sends a signal to the calling thread. The signal takes effect before this method returns, unlike a signal to the
     * process.
     */
    public static void raise(int signal) {
        sendToThread((int) ProcessHandle.current().pid(), (int) Kernel.call(Nr.GETTID), signal);
    }

    /** Sends {@link #CANCEL} to a thread of a deputy. */
    public static void cancel(int pid, int tid) {
        if (sendToThread(pid, tid, CANCEL) == -Errno.EAGAIN) {
            // RLIMIT_SIGPENDING is used up. This limit does not stop kill(2), which also prefers the given thread.
            send(tid, CANCEL);
        }
    }

    /** Returns the bit of a signal in a mask. */
    public static long bit(int signal) {
        return 1L << signal - 1;
    }

    /** Returns the bit of the signal that a call such as kill(2) sends. 0 for other calls and for signal 0. */
    public static long bitSentBy(int nr, long[] arguments) {
        long signal = switch (nr) {
            case Nr.KILL, Nr.TKILL, Nr.RT_SIGQUEUEINFO -> arguments[1];
            case Nr.TGKILL, Nr.RT_TGSIGQUEUEINFO -> arguments[2];
            default -> 0;
        };
        return (int) signal > 0 && (int) signal <= MAX_SIGNAL ? bit((int) signal) : 0;
    }

    /**
     * Returns whether a program may expect certain signals to arrive before a call returns. Examples are the last
     * signal of a timer that the call stops, and the signal of a child that the call has waited for. Another process
     * may also send a signal first and then the data that the call reads. A signal that the call sends to a group may
     * also reach the caller.
     */
    public static boolean returnsAfterSignals(int nr) {
        return switch (nr) {
            case Nr.ALARM, Nr.SETITIMER, Nr.TIMER_SETTIME, Nr.TIMER_DELETE, Nr.WAIT4, Nr.WAITID -> true;
            case Nr.READ, Nr.READV, Nr.RECVFROM, Nr.RECVMSG, Nr.RECVMMSG, Nr.ACCEPT, Nr.ACCEPT4 -> true;
            case Nr.POLL, Nr.PPOLL, Nr.SELECT, Nr.PSELECT6, Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT, Nr.EPOLL_PWAIT2 -> true;
            case Nr.KILL, Nr.PIDFD_SEND_SIGNAL -> true;
            case Nr.MSGRCV, Nr.MQ_TIMEDRECEIVE, Nr.SEMOP, Nr.SEMTIMEDOP -> true;
            default -> false;
        };
    }

    /** Returns the mask of the signals that have no effect on a process. */
    public static long ignoredBy(int pid) {
        long byDefault = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);
        long[] ignoredAndCaught = ProcFs.statusMasks(pid, "SigIgn", "SigCgt");
        return ignoredAndCaught[0] | byDefault & ~ignoredAndCaught[1];
    }

    /**
     * Returns whether a signal without a handler ends the process with a core file, and does so again when the thread
     * resumes. This excludes SIGTRAP, which arrives after the instruction that raised it.
     */
    public static boolean dumpsCoreByDefault(int signal) {
        return (CORE_DUMP_SIGNALS & bit(signal)) != 0;
    }

    /** Returns whether a signal without a handler stops the process. */
    public static boolean stopsByDefault(int signal) {
        return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
    }
}
