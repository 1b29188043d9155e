package org.fulcrum.runtime.abi;

/**
 * Numbers with which the kernel reports the end of a process to others than its parent (linux/pidfd.h,
 * linux/cn_proc.h).
 */
public final class ExitReports {
    public static final long PIDFD_GET_INFO = 0xC040FF0BL;
    public static final long PIDFD_INFO_EXIT = 8;
    public static final int PIDFD_INFO_BYTES = 64;
    public static final int PIDFD_INFO_EXIT_CODE = 60;

    public static final int NETLINK_CONNECTOR = 11;
    public static final int NLMSG_DONE = 3;
    public static final int CN_IDX_PROC = 1;
    public static final int CN_VAL_PROC = 1;
    public static final int PROC_CN_MCAST_LISTEN = 1;
    public static final int PROC_CN_MCAST_IGNORE = 2;
    public static final int PROC_EVENT_EXIT = 0x80000000;

    /** Offsets in a message of the connector, which begins with nlmsghdr and cn_msg. */
    public static final int EVENT_KIND = 36;

    public static final int EVENT_THREAD = 52;
    public static final int EVENT_PROCESS = 56;
    public static final int EVENT_EXIT_CODE = 60;

    /** Target of /proc/PID/ns/pid outside of all containers. */
    public static final String FIRST_PID_NAMESPACE = "pid:[4026531836]";

    private ExitReports() {}
}
