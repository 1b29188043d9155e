package org.fulcrum.runtime.platform;

import java.util.Arrays;
import java.util.Optional;

/** Kernel features that Fulcrum uses in addition to the system calls of Linux 5.0. */
public enum KernelFeature {
    /** The system call {@code pidfd_getfd(2)}, which copies a descriptor of another process. */
    PIDFD_GETFD("pidfd-getfd", "5.6", Need.REQUIRED, "needed to execute calls on copies of a program's descriptors"),
    /** User notifications of seccomp filters (seccomp_unotify(2)) with the flag SECCOMP_FILTER_FLAG_TSYNC_ESRCH. */
    USER_NOTIFICATION("user-notification", "5.7", Need.REQUIRED, "needed to receive the system calls of guests"),
    /**
     * User, PID and time namespaces, and {@code clone3(2)} with {@code set_tid}, which creates a process with a given
     * id.
     */
    NAMESPACES(
            "namespaces", "5.9", Need.REQUIRED, "needed to give guests the process ids and clocks of their home node"),
    /** Network namespaces, which hardened sites forbid with the sysctl {@code user.max_net_namespaces}. */
    NETWORK_NAMESPACES(
            "network-namespaces",
            "3.8",
            Need.ALL_GUESTS,
            "without them, the node accepts jobs, but neither guests nor job networks"),
    /**
     * The flag SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV: after a notification was read, only fatal signals interrupt the
     * call.
     */
    WAIT_KILLABLE(
            "wait-killable", "5.19", Need.FASTER, "without it, forwarded calls stop for the tracer and take longer"),
    /** The flag SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP: the kernel wakes the waiting thread on the same processor. */
    SYNC_WAKE_UP("sync-wake-up", "6.6", Need.FASTER, "without it, forwarded calls take longer on nodes with few CPUs"),
    /** A wait for a notification of a seccomp filter ends when the last process with this filter has ended. */
    LISTENER_END("listener-end", "6.11", Need.FASTER, "without it, each forwarded call needs one more system call"),
    /** The request PAGEMAP_SCAN, which finds changed pages. */
    PAGEMAP_SCAN("pagemap-scan", "6.7", Need.FASTER, "without it, moves take longer"),
    /** A way to find the pages that a running program writes: {@link #WRITE_PROTECTION}, or soft-dirty bits. */
    WRITE_TRACKING(
            "write-tracking", "3.11", Need.FASTER, "without it, a program is frozen while its whole memory is copied"),
    /** Asynchronous write protection of userfaultfd(2), together with {@link #PAGEMAP_SCAN}. */
    WRITE_PROTECTION(
            "write-protection", "6.7", Need.FASTER, "without it, a move stops the program briefly in each round"),
    /** A vdso(7) whose functions guests can use directly. */
    VDSO("vdso", "5.0", Need.FASTER, "without it, guests read the clocks through a copy of their home node's vdso"),
    /** The request PR_TIMER_CREATE_RESTORE_IDS, which creates a timer with a given number. */
    TIMER_NUMBERS(
            "timer-numbers",
            "6.15",
            Need.FASTER,
            "without it, a move creates many temporary timers to restore the number of one timer"),
    /** The advice MADV_DONTNEED_LOCKED, which frees locked pages. */
    FREE_LOCKED("free-locked", "5.18", Need.FASTER, "without it, a deputy must unlock its memory before it frees it"),
    /** The system call {@code mseal(2)}, which forbids further changes to a mapping. */
    MSEAL("mseal", "6.10", Need.SOME_GUESTS, "without it, the node accepts no programs with sealed memory");

    /** Effect of a missing feature. */
    public enum Need {
        /** The node does not start. */
        REQUIRED,

        /** The node accepts no guests. */
        ALL_GUESTS,
        /** The node accepts only guests that do not use the feature. */
        SOME_GUESTS,
        /** Some operations take longer. */
        FASTER
    }

    private final String word;
    private final String since;
    private final Need need;
    private final String purpose;

    KernelFeature(String word, String since, Need need, String purpose) {
        this.word = word;
        this.since = since;
        this.need = need;
        this.purpose = purpose;
    }

    /** Returns the name of the feature in {@code kernel.hide} and in messages. */
    public String word() {
        return word;
    }

    /** Returns the first Linux release with this feature. */
    public String since() {
        return since;
    }

    /** Returns the effect if the feature is missing. */
    public Need need() {
        return need;
    }

    /** Returns one line for administrators with the name, the Linux release and the purpose. */
    public String describe() {
        return word + " (Linux " + since + "): " + purpose;
    }

    /** Returns the feature with this name. Empty if there is none. */
    public static Optional<KernelFeature> of(String word) {
        return Arrays.stream(values()).filter(f -> f.word.equals(word)).findFirst();
    }
}
