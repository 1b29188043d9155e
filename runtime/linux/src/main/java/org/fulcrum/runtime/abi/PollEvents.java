package org.fulcrum.runtime.abi;

/** Events of descriptors (poll(2), epoll_ctl(2)). */
public final class PollEvents {
    public static final int POLLIN = 1;
    public static final int EPOLLIN = 1;
    public static final int POLLOUT = 4;
    public static final int POLLERR = 8;
    public static final int POLLHUP = 0x10;
    public static final int POLLRDHUP = 0x2000;
    public static final int EPOLLONESHOT = 1 << 30;
    public static final int EPOLLET = 1 << 31;
    public static final int EPOLL_CTL_ADD = 1;

    private PollEvents() {}
}
