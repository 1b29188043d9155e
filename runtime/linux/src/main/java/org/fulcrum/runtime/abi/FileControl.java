package org.fulcrum.runtime.abi;

/** Commands and flags for open files (fcntl(2), lseek(2), preadv2(2), fallocate(2), splice(2), ioctl_tty(2)). */
public final class FileControl {
    public static final int ICANON = 2;
    public static final int IEXTEN = 0100000;
    public static final int EXTPROC = 0200000;
    public static final int VEOF = 4;
    public static final int VLNEXT = 15;
    public static final int TCGETS = 0x5401;
    public static final long TIOCGPTN = 0x8004_5430L;

    public static final int F_DUPFD = 0;
    public static final int F_RDLCK = 0;
    public static final int F_GETFD = 1;
    public static final int F_SETFD = 2;
    public static final int FD_CLOEXEC = 1;
    public static final int F_GETFL = 3;
    public static final int F_SETFL = 4;
    public static final int F_SETOWN = 8;
    public static final int F_SETLEASE = 1024;
    public static final int F_GETLEASE = 1025;
    public static final int F_DUPFD_CLOEXEC = 1030;
    public static final int F_SETPIPE_SZ = 1031;
    public static final int F_GETPIPE_SZ = 1032;
    public static final int F_GET_SEALS = 1034;

    public static final int FALLOC_FL_KEEP_SIZE = 1;

    public static final int RWF_NOWAIT = 8;

    public static final int SEEK_SET = 0;
    public static final int SEEK_CUR = 1;
    public static final int SEEK_DATA = 3;
    public static final int SEEK_HOLE = 4;

    public static final int SPLICE_F_NONBLOCK = 2;
    public static final int F_WRLCK = 1;
    public static final int F_UNLCK = 2;

    /** Command of fcntl(2) that chooses the signal for the break of a lease. */
    public static final int F_SETSIG = 10;
    /** Finds a lock that conflicts with a lock of the process. */
    public static final int F_GETLK = 5;

    public static final int F_SETLK = 6;
    public static final int F_OFD_GETLK = 36;
    public static final int F_OFD_SETLK = 37;
    public static final int F_ADD_SEALS = 1033;
    public static final int LOCK_SH = 1;
    public static final int LOCK_EX = 2;
    public static final int LOCK_NB = 4;
    public static final int LOCK_UN = 8;
    public static final int TCSETS = 0x5402;
    public static final int TIOCGWINSZ = 0x5413;
    public static final int TIOCSWINSZ = 0x5414;
    public static final int FIONREAD = 0x541B;
    public static final int TIOCSPTLCK = 0x4004_5431;
    public static final int TFD_IOC_SET_TICKS = 0x4008_5400;
    public static final int POSIX_FADV_RANDOM = 1;
    public static final int POSIX_FADV_SEQUENTIAL = 2;
    public static final int POSIX_FADV_DONTNEED = 4;
    public static final int KCMP_FILE = 0;
    public static final int KCMP_VM = 1;
    public static final int KCMP_FILES = 2;
    public static final int KCMP_FS = 3;
    public static final int KCMP_EPOLL_TFD = 7;

    private FileControl() {}

    /** Makes a terminal the controlling terminal of the caller's session. */
    public static final int TIOCSCTTY = 0x540E;

    /** Sets the foreground process group of a terminal. */
    public static final int TIOCSPGRP = 0x5410;

    /** Switches the packet mode of a master on or off. */
    public static final int TIOCPKT = 0x5420;

    /** Gives up the controlling terminal. */
    public static final int TIOCNOTTY = 0x5422;

    /** Opens the slave of a master. */
    public static final int TIOCGPTPEER = 0x5441;

    /** Reads the device number of the slave, through either end. */
    public static final long TIOCGDEV = 0x8004_5432L;

    /** Reads whether a master is in the packet mode. */
    public static final long TIOCGPKT = 0x8004_5438L;

    /** The mode in which a terminal converts its output. */
    public static final int OPOST = 1;

    /** Sets the number of the next watch of an inotify instance. */
    public static final long INOTIFY_IOC_SETNEXTWD = 0x4004_4900L;

    /** The events of inotify that reading causes: IN_ACCESS, IN_CLOSE_NOWRITE and IN_OPEN. */
    public static final int IN_READS = 0x31;

    /** The events of inotify that a writer causes: IN_MODIFY and IN_CLOSE_WRITE. */
    public static final int IN_WRITES = 0xa;

    /** Flags of a watch that ends with its first event, and that must not exist yet: IN_ONESHOT and IN_MASK_CREATE. */
    public static final int IN_NEW_ONESHOT = 0x9000_0000;

    /** Flag of linkat(2). */
    public static final int AT_SYMLINK_FOLLOW = 0x400;

    /** Compares the lists in which two processes note their SEM_UNDO. */
    public static final int KCMP_SYSVSEM = 6;

    /** Makes an offset relative to the end of a file. */
    public static final int SEEK_END = 2;
}
