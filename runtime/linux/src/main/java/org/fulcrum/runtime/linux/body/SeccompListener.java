package org.fulcrum.runtime.linux.body;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.PollEvents.POLLHUP;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;

import java.util.Arrays;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.KernelFeature;

/**
 * The listener of a body's seccomp filter, which receives the body's system calls (seccomp_unotify(2)). The handler
 * runs on the thread that serves.
 */
public final class SeccompListener implements Notifications {
    private static final long RECEIVE = 0xC050_2100L;
    private static final long SEND = 0xC018_2101L;
    private static final long SET_FLAGS = 0x4008_2104L;
    private static final long ADDFD = 0x4018_2103L;
    private static final int ADDFD_BYTES = 24;
    private static final int ADDFD_SET = 1;
    private static final int ADDFD_SEND = 2;
    private static final int SYNC_WAKE_UP = 1;
    private static final int NOTIFICATION_BYTES = 80;
    private static final int ARGUMENTS_AT = 32;
    private static final int FLAG_CONTINUE = 1;
    private static final int MAX_ERRNO = 4095;

    private final int fd;
    private final boolean pollsFirst = !KernelFeatures.has(KernelFeature.LISTENER_END);
    private final NativeMemory poll = new NativeMemory(8);
    private final NativeMemory received = new NativeMemory(NOTIFICATION_BYTES);
    private final NativeMemory answer = new NativeMemory(24);
    private Consumer<Call> handler = call -> {};
    private boolean closed;

    /**
     * Creates a listener.
     *
     * @param fd the filter's listener descriptor in this runtime
     */
    public SeccompListener(int fd) {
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

    @Override
    public int fd() {
        return fd;
    }

    /**
     * Returns whether a request for a notification fails when the body is gone. Before Linux 6.11, it waits forever.
     */
    static boolean reportsEnd() {
        // A test would block its thread forever, so the release of the kernel decides.
        String[] release = System.getProperty("os.version").split("\\D");
        return Arrays.compare(new int[] {Integer.parseInt(release[0]), Integer.parseInt(release[1])}, new int[] {6, 11})
                >= 0;
    }

    @Override
    public void onCall(Consumer<Call> newHandler) {
        handler = newHandler;
    }

    @Override
    public void serve() {
        long[] arguments = new long[6];
        while (receive()) {
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = received.getLong(ARGUMENTS_AT + 8L * i);
            }
            handler.accept(new Call(received.getLong(0), received.getInt(8), received.getInt(16), arguments));
        }
    }

    /** Waits for a notification. Returns false if the body is gone. */
    private boolean receive() {
        while (true) {
            if (pollsFirst && isBodyGone(-1)) {
                return false;
            }
            received.clear(0, NOTIFICATION_BYTES);
            long result = Kernel.call(Nr.IOCTL, fd, RECEIVE, received.address());
            if (!Kernel.failed(result)) {
                return true;
            }
            // ENOENT: the calling thread was killed before this request. Other threads may be waiting.
            if (result == -Errno.ENOENT && !isBodyGone(0)) {
                continue;
            }
            if (result != -Errno.EINTR) {
                return false;
            }
        }
    }

    /**
     * Returns whether no process uses the filter any more.
     *
     * @param timeoutMillis max time to wait for this or for a notification; -1 for no limit
     */
    private boolean isBodyGone(int timeoutMillis) {
        poll.putInt(0, fd);
        poll.putInt(4, POLLIN);
        while (Kernel.call(Nr.POLL, poll.address(), 1, timeoutMillis) == -Errno.EINTR) {}
        return (poll.getShort(6) & POLLHUP) != 0;
    }

    /** Waits until the body is gone. The filter must raise no notifications. */
    void awaitEnd() {
        while (!isBodyGone(-1)) {}
    }

    @Override
    public boolean answer(long id, long result) {
        boolean error = result < 0 && result >= -MAX_ERRNO;
        return send(id, error ? 0 : result, error ? (int) result : 0, 0);
    }

    @Override
    public boolean continueCall(long id) {
        return send(id, 0, 0, FLAG_CONTINUE);
    }

    @Override
    public boolean answerWithDescriptor(long id, int descriptor, int number) {
        return addDescriptor(id, descriptor, ADDFD_SET | ADDFD_SEND, number) >= 0;
    }

    @Override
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

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            Descriptors.close(fd);
        }
    }
}
