package org.fulcrum.runtime.abi;

/** Flags and limits for opening and creating files (open(2), openat2(2), access(2), memfd_create(2), eventfd(2)). */
public final class OpenFlags {
    public static final int AT_FDCWD = -100;
    public static final int AT_REMOVEDIR = 0x200;
    public static final int AT_EACCESS_EMPTY_PATH = 0x200 | 0x1000;

    public static final int EFD_NONBLOCK = 0x800;

    public static final int MFD_CLOEXEC = 1;

    public static final int O_WRONLY = 1;
    public static final int O_RDWR = 2;
    public static final int O_ACCMODE = 3;
    public static final int O_NOATIME = 01000000;
    public static final int O_CREAT = 0x40;
    public static final int O_EXCL = 0x80;
    public static final int O_APPEND = 0x400;
    public static final int O_NONBLOCK = 0x800;
    public static final int O_DIRECT = 0x4000;
    public static final int O_NOFOLLOW = 0x20000;
    public static final int O_CLOEXEC = 0x8_0000;
    public static final int O_RDONLY_CLOEXEC = 0x80000;
    public static final int O_RDWR_CLOEXEC = 0x8_0002;
    public static final int O_NONBLOCK_CLOEXEC = 0x800 | 0x8_0000;
    public static final int O_DIRECTORY_CLOEXEC = 0x1_0000 | 0x8_0000;
    public static final int O_RDWR_CLOEXEC_NOFOLLOW = 2 | 0x80000 | 0x20000;
    public static final int O_PATH_CLOEXEC = 0x20_0000 | 0x8_0000;

    public static final int PATH_MAX = 4096;
    public static final int NAME_MAX = 255;

    /** In place of the nanoseconds for utimensat(2): leaves this time as it is. */
    public static final long UTIME_OMIT = (1L << 30) - 2;

    public static final int R_OK = 4;

    /** Forbids links such as /proc/PID/root, which the kernel would follow with the caller's capabilities. */
    public static final int RESOLVE_NO_MAGICLINKS = 2;

    public static final int O_RDONLY = 0;
    public static final int O_NOCTTY = 0x100;
    public static final int O_TRUNC = 0x200;
    public static final int O_ASYNC = 0x2000;
    public static final int O_DIRECTORY = 0x1_0000;
    public static final int O_PATH = 0x20_0000;
    public static final int O_TMPFILE = 0x41_0000;
    public static final int AT_SYMLINK_NOFOLLOW = 0x100;
    public static final int AT_EMPTY_PATH = 0x1000;
    public static final int AT_STATX_FORCE_SYNC = 0x2000;
    public static final int AT_STATX_DONT_SYNC = 0x4000;
    public static final int MFD_ALLOW_SEALING = 2;
    public static final int W_OK = 2;

    /** Mode of access(2): may execute or search. */
    public static final int X_OK = 1;

    private OpenFlags() {}

    /** Flag of renameat2(2): fails if the new name exists. */
    public static final int RENAME_NOREPLACE = 1;
}
