package org.fulcrum.runtime.abi;

/** Flags of clone(2), mount(2) and waitid(2). */
public final class ProcessFlags {
    public static final int CLONE_NEWTIME = 0x80;
    public static final int CLONE_NEWNS = 0x2_0000;
    public static final int CLONE_NEWIPC = 0x800_0000;
    public static final int CLONE_NEWUSER = 0x1000_0000;
    public static final int CLONE_NEWPID = 0x2000_0000;
    public static final int MS_NOSUID = 2;
    public static final int MS_NODEV = 4;
    public static final int MS_NOEXEC = 8;
    public static final int MS_REMOUNT = 0x20;
    public static final int MS_BIND = 0x1000;
    public static final int MS_REC = 0x4000;
    public static final int MS_SLAVE = 0x8_0000;
    public static final int P_PID = 1;
    public static final int WEXITED_ALL = 0x4000_0004;
    public static final int WNOWAIT = 0x100_0000;
    public static final int CLONE_PARENT = 0x8000;
    public static final int MNT_DETACH = 2;
    public static final int OPEN_TREE_CLONE = 1;
    public static final int AT_RECURSIVE = 0x8000;
    public static final int MOVE_MOUNT_F_EMPTY_PATH = 4;
    public static final int MOVE_MOUNT_EMPTY_PATHS = MOVE_MOUNT_F_EMPTY_PATH | 0x40;
    public static final int MS_RDONLY = 1;
    public static final int CLOSE_RANGE_UNSHARE = 2;
    public static final int LANDLOCK_ACCESS_FS_EXECUTE = 1;

    private ProcessFlags() {}

    /** Makes waitid(2) wait for the process of a pidfd. */
    public static final int P_PIDFD = 3;

    /** A new network namespace. */
    public static final int CLONE_NEWNET = 0x4000_0000;

    /** A new namespace for the host name. */
    public static final int CLONE_NEWUTS = 0x0400_0000;
}
