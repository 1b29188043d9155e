package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTRAP;

/**
 * Status that wait4(2) has returned for one traced thread.
 *
 * @param tid its thread id
 * @param raw the status word
 */
public record WaitStatus(int tid, int raw) {
    /** Event of a stop: the thread has called fork(2). */
    public static final int EVENT_FORK = 1;

    /** Event of a stop: the thread has called vfork(2). */
    public static final int EVENT_VFORK = 2;

    /** Event of a stop: the thread has created a thread or process with clone(2). */
    public static final int EVENT_CLONE = 3;

    /** Event of a stop: an execve(2) has succeeded. */
    public static final int EVENT_EXEC = 4;

    /** Event of a stop: a seccomp filter has returned RET_TRACE. */
    public static final int EVENT_SECCOMP = 7;

    /** Event of a stop by PTRACE_INTERRUPT, of a group-stop, or of a newly attached thread. */
    public static final int EVENT_STOP = 128;

    private static final int SYSCALL_MARK = 0x80;

    /**
     * Returns whether the thread has stopped because it has created a thread or process. The event message contains the
     * new id.
     */
    public boolean isCloneStop() {
        return stopped() && (event() == EVENT_FORK || event() == EVENT_VFORK || event() == EVENT_CLONE);
    }

    /** Returns whether the thread is stopped. */
    public boolean stopped() {
        return (raw & 0xff) == 0x7f;
    }

    /** Returns the signal of the stop. */
    public int signal() {
        return raw >> 8 & 0xff;
    }

    /** Returns whether the thread has stopped at the entry or exit of a system call. Needs PTRACE_O_TRACESYSGOOD. */
    public boolean syscallStop() {
        return event() == 0 && signal() == (SIGTRAP | SYSCALL_MARK);
    }

    /** Returns the PTRACE_EVENT_* code of the stop. 0 if a signal is about to be delivered. */
    public int event() {
        return raw >>> 16 & 0xff;
    }

    /** Returns whether the thread ended by exit(2). */
    public boolean exited() {
        return (raw & 0x7f) == 0;
    }

    /** Returns the signal that killed the thread. Valid only if the thread is neither stopped nor exited. */
    public int killedBy() {
        return raw & 0x7f;
    }

    @Override
    public String toString() {
        return "tid " + tid + " status 0x" + Integer.toHexString(raw);
    }
}
