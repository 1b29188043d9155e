package org.fulcrum.runtime.linux;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.KernelFeature;

/**
 * The listener of a body's seccomp filter, which receives the body's system calls (seccomp_unotify(2)). Only one thread
 * may receive notifications. Any thread may answer them.
 */
public final class Notifications implements AutoCloseable {
    private static final long RECEIVE = 0xC050_2100L;
    private static final long SEND = 0xC018_2101L;
    private static final long SET_FLAGS = 0x4008_2104L;
    private static final long ADDFD = 0x4018_2103L;
    private static final int ADDFD_BYTES = 24;
    private static final int ADDFD_SET = 1;
    private static final int ADDFD_SEND = 2;
    private static final int O_CLOEXEC = 0x80000;
    private static final int SYNC_WAKE_UP = 1;
    private static final int NOTIFICATION_BYTES = 80;
    private static final int ARGUMENTS_AT = 32;
    private static final int FLAG_CONTINUE = 1;
    private static final int MAX_ERRNO = 4095;

    private final int fd;
    private final NativeMemory received = new NativeMemory(NOTIFICATION_BYTES);
    private final NativeMemory answer = new NativeMemory(24);
    private boolean closed;

    /**
     * Creates a listener.
     *
     * @param fd the filter's listener descriptor in this runtime
     */
    public Notifications(int fd) {
        this.fd = fd;
        if (KernelFeatures.has(KernelFeature.SYNC_WAKE_UP)) {
            enableSyncWakeUp(fd);
        }
    }

    /**
     * Makes the body's thread that calls and the runtime's thread that answers run in turn on one processor. This is
     * the fastest way to answer calls. Returns false if the kernel does not support this (before 6.6).
     */
    static boolean enableSyncWakeUp(int fd) {
        return !Kernel.failed(Kernel.call(Nr.IOCTL, fd, SET_FLAGS, SYNC_WAKE_UP));
    }

    /** Returns the listener's descriptor, which is readable when a notification is waiting. */
    public int fd() {
        return fd;
    }

    /** Waits for a notification. Returns false if the body is gone. */
    public boolean receive() {
        while (true) {
            received.clear(0, NOTIFICATION_BYTES);
            long result = Kernel.call(Nr.IOCTL, fd, RECEIVE, received.address());
            if (!Kernel.failed(result)) {
                return true;
            }
            // ENOENT: the calling thread was killed before this request. Other threads may be waiting.
            if (result == -Errno.ENOENT && !isBodyGone()) {
                continue;
            }
            if (result != -Errno.EINTR) {
                return false;
            }
        }
    }

    /** Returns whether no process uses the filter any more. In this case poll(2) reports POLLHUP. */
    private boolean isBodyGone() {
        NativeMemory poll = new NativeMemory(8);
        poll.putInt(0, fd);
        Kernel.call(Nr.POLL, poll.address(), 1, 0);
        return (poll.getShort(6) & 0x10) != 0;
    }

    /** Returns the cookie of the received notification. */
    public long id() {
        return received.getLong(0);
    }

    /** Returns the tid of the thread that made the call, in this runtime's PID namespace. */
    public int tid() {
        return received.getInt(8);
    }

    /** Returns the number of the call. */
    public int nr() {
        return received.getInt(16);
    }

    /**
     * Returns an argument of the call.
     *
     * @param index 0 to 5
     */
    public long argument(int index) {
        return received.getLong(ARGUMENTS_AT + 8L * index);
    }

    /**
     * Answers a call with a result, a negative errno or a negative restart code. Returns false if the calling thread is
     * gone.
     */
    public boolean answer(long id, long result) {
        boolean error = result < 0 && result >= -MAX_ERRNO;
        return send(id, error ? 0 : result, error ? (int) result : 0, 0);
    }

    /** Lets the kernel of this node execute the call. Returns false if the calling thread is gone. */
    public boolean continueCall(long id) {
        return send(id, 0, 0, FLAG_CONTINUE);
    }

    /**
     * Gives the body a copy of a descriptor, and answers the call with the copy's number (kernel 5.14,
     * SECCOMP_ADDFD_FLAG_SEND). The copy is closed on exec.
     *
     * @param descriptor the descriptor in this runtime
     * @param number the copy's number in the body
     * @return false if the calling thread is gone, or if its limits do not allow this number
     */
    public boolean answerWithDescriptor(long id, int descriptor, int number) {
        return addDescriptor(id, descriptor, ADDFD_SET | ADDFD_SEND, number) >= 0;
    }

    /** Gives the body a copy of a descriptor while a call waits. Returns the copy's number, or a negative errno. */
    public long addDescriptor(long id, int descriptor) {
        return addDescriptor(id, descriptor, 0, 0);
    }

    private synchronized long addDescriptor(long id, int descriptor, int flags, int number) {
        if (closed) {
            return -Errno.EBADF;
        }
        NativeMemory request = new NativeMemory(ADDFD_BYTES);
        request.putLong(0, id);
        request.putInt(8, flags);
        request.putInt(12, descriptor);
        request.putInt(16, number);
        request.putInt(20, O_CLOEXEC);
        return Kernel.call(Nr.IOCTL, fd, ADDFD, request.address());
    }

    private synchronized boolean send(long id, long value, int error, int flags) {
        if (closed) { // the descriptor's number may belong to another body now
            return false;
        }
        answer.putLong(0, id);
        answer.putLong(8, value);
        answer.putInt(16, error);
        answer.putInt(20, flags);
        return !Kernel.failed(Kernel.call(Nr.IOCTL, fd, SEND, answer.address()));
    }

    /** Closes the listener. No thread may be in {@link #receive} at this time. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            Descriptors.close(fd);
        }
    }
}
