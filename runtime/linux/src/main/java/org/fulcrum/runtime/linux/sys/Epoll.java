package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.OpenFlags.EFD_NONBLOCK;
import static org.fulcrum.runtime.abi.PollEvents.EPOLLIN;
import static org.fulcrum.runtime.abi.PollEvents.EPOLLONESHOT;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;

/**
 * An epoll(7) instance, with which one thread waits for readable descriptors. Any thread can end the wait with
 * {@link #wake}.
 */
public final class Epoll implements AutoCloseable {
    private static final int MAX_EVENTS = 64;
    private static final int EVENT_BYTES = 12;
    private static final int ADD = 1;
    private static final int REMOVE = 2;
    private static final int MODIFY = 3;
    private static final int CLOEXEC = 0x80000;

    private final int fd;
    private final int wakeFd;
    private final NativeMemory events = new NativeMemory((long) MAX_EVENTS * EVENT_BYTES);
    private final NativeMemory controlEvent = new NativeMemory(16);
    private final NativeMemory one = new NativeMemory(8);
    private final NativeMemory wakeCount = new NativeMemory(8);
    private boolean closed;

    /** Creates an instance that watches no descriptors yet. */
    public Epoll() {
        fd = (int) Kernel.check(Kernel.call(Nr.EPOLL_CREATE1, CLOEXEC), "epoll_create1");
        wakeFd = (int) Kernel.check(Kernel.call(Nr.EVENTFD2, 0, CLOEXEC | EFD_NONBLOCK), "eventfd2");
        one.putLong(0, 1);
        add(wakeFd);
    }

    /** Returns the descriptor of the epoll instance. */
    public int fd() {
        return fd;
    }

    /** Starts watching a descriptor, which is reported whenever it is readable. */
    public void add(int descriptor) {
        control(ADD, descriptor, EPOLLIN);
    }

    /**
     * Starts watching a descriptor, which is reported once when it is readable. {@link #arm} enables the next report.
     */
    public void addOnce(int descriptor) {
        control(ADD, descriptor, EPOLLIN | EPOLLONESHOT);
    }

    /** Enables one more report of a descriptor. If the descriptor is readable already, it is reported immediately. */
    public void arm(int descriptor) {
        control(MODIFY, descriptor, EPOLLIN | EPOLLONESHOT);
    }

    /** Stops reporting a descriptor until the next call of {@link #arm}. */
    public void disarm(int descriptor) {
        control(MODIFY, descriptor, 0);
    }

    private void control(int operation, int descriptor, int events) {
        controlEvent.putInt(0, events);
        controlEvent.putLong(4, descriptor);
        Kernel.check(Kernel.call(Nr.EPOLL_CTL, fd, operation, descriptor, controlEvent.address()), "epoll_ctl");
    }

    /** Stops watching a descriptor. */
    public void remove(int descriptor) {
        Kernel.call(Nr.EPOLL_CTL, fd, REMOVE, descriptor, controlEvent.address());
    }

    /**
     * Waits until a descriptor is ready or the timeout expires.
     *
     * @param timeoutMillis timeout in milliseconds; -1 for no timeout
     * @return number of ready descriptors
     */
    public int await(int timeoutMillis) {
        long got = Kernel.call(Nr.EPOLL_WAIT, fd, events.address(), MAX_EVENTS, timeoutMillis);
        if (got == -Errno.EINTR) {
            return 0;
        }
        return (int) Kernel.check(got, "epoll_wait");
    }

    /**
     * Waits until a descriptor is ready or the timeout expires. Polls without sleeping for as long as the spin budget
     * allows, because waking a thread takes time.
     *
     * @param timeoutMillis timeout after the polling, in milliseconds; -1 for no timeout
     * @return number of ready descriptors
     */
    public int await(SpinBudget spin, int timeoutMillis) {
        spin.begin();
        long startNanos = System.nanoTime();
        boolean spins = spin.shouldSpin();
        int ready = spins ? await(0) : 0;
        while (ready == 0 && spins && spin.shouldPollAgain()) {
            ready = await(0);
        }
        if (ready == 0) {
            ready = await(timeoutMillis);
        }
        spin.adjust(System.nanoTime() - startNanos);
        return ready;
    }

    /** Returns a descriptor that the last wait reported as ready. */
    public int readyDescriptor(int index) {
        return events.getInt((long) index * EVENT_BYTES + 4);
    }

    /** Returns whether a ready descriptor is the one that {@link #wake} signals. If so, resets the signal. */
    public boolean isWakeUp(int descriptor) {
        if (descriptor != wakeFd) {
            return false;
        }
        Kernel.call(Nr.READ, wakeFd, wakeCount.address(), 8);
        return true;
    }

    /** Makes {@link #await} return. Any thread may call this method. After {@link #close}, a call has no effect. */
    public synchronized void wake() {
        if (!closed) { // after close, the descriptor's number may belong to another file
            Kernel.call(Nr.WRITE, wakeFd, one.address(), 8);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            Descriptors.close(wakeFd);
            Descriptors.close(fd);
        }
    }
}
