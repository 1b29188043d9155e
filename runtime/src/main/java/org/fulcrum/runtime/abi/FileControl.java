package org.fulcrum.runtime.abi;

/** Commands and flags for open files (fcntl(2), lseek(2), preadv2(2), fallocate(2), splice(2), ioctl_tty(2)). */
public final class FileControl {
    public static final int ICANON = 2;
    public static final int TCGETS = 0x5401;
    public static final long TIOCGPTN = 0x8004_5430L;

    public static final int F_DUPFD = 0;
    public static final int F_RDLCK = 0;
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

    private FileControl() {}
}
