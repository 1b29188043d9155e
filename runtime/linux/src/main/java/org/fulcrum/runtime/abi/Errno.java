package org.fulcrum.runtime.abi;

import java.util.Map;

/** Error numbers (errno(3)) and the kernel's internal restart codes (include/linux/errno.h), as positive numbers. */
public final class Errno {
    /** Permission denied. */
    public static final int EACCES = 13;

    /** Not a directory. */
    public static final int ENOTDIR = 20;
    /** Too many open files. */
    public static final int EMFILE = 24;

    /** Input or output error. */
    public static final int EIO = 5;

    /** Operation not permitted. */
    public static final int EPERM = 1;

    /** No such file or directory. */
    public static final int ENOENT = 2;

    /** No such process. */
    public static final int ESRCH = 3;

    /** A signal interrupted the call. */
    public static final int EINTR = 4;

    /** No such device or address. */
    public static final int ENXIO = 6;

    /** Bad file descriptor. */
    public static final int EBADF = 9;

    /** No child process. */
    public static final int ECHILD = 10;

    /** Temporarily unavailable: the call would have to wait. */
    public static final int EAGAIN = 11;

    /** Out of memory. */
    public static final int ENOMEM = 12;

    /** Bad address. */
    public static final int EFAULT = 14;

    /** File exists. */
    public static final int EEXIST = 17;

    /** Invalid argument. */
    public static final int EINVAL = 22;

    /** File too large. */
    public static final int EFBIG = 27;

    /** Broken pipe: there is no reader. */
    public static final int EPIPE = 32;

    /** Connection refused: no process listens on the port. */
    public static final int ECONNREFUSED = 111;

    /** File name too long. */
    public static final int ENAMETOOLONG = 36;

    /** No such system call. */
    public static final int ENOSYS = 38;

    /** Operation not supported for this object. */
    public static final int EOPNOTSUPP = 95;

    /** The socket is already connected. */
    public static final int EISCONN = 106;

    /** The address does not belong to this machine. */
    public static final int EADDRNOTAVAIL = 99;

    /** Timed out. */
    public static final int ETIMEDOUT = 110;

    /** A connection is not complete yet. */
    public static final int EINPROGRESS = 115;

    /** Restart code: make the call again, unless a handler without SA_RESTART has run. */
    public static final int ERESTARTSYS = 512;

    /** Restart code: always make the call again. */
    public static final int ERESTARTNOINTR = 513;

    /** Restart code: make the call again, unless a handler has run. */
    public static final int ERESTARTNOHAND = 514;

    /** Restart code: continue the call through restart_syscall(2). */
    public static final int ERESTART_RESTARTBLOCK = 516;

    private static final Map<Integer, String> NAMES = Map.ofEntries(
            Map.entry(EPERM, "operation not permitted (EPERM)"),
            Map.entry(ENOENT, "no such file or directory (ENOENT)"),
            Map.entry(ESRCH, "no such process (ESRCH)"),
            Map.entry(EINTR, "interrupted (EINTR)"),
            Map.entry(5, "input/output error (EIO)"),
            Map.entry(EBADF, "bad file descriptor (EBADF)"),
            Map.entry(ECHILD, "no child process (ECHILD)"),
            Map.entry(EAGAIN, "temporarily unavailable (EAGAIN)"),
            Map.entry(ENOMEM, "out of memory (ENOMEM)"),
            Map.entry(13, "permission denied (EACCES)"),
            Map.entry(EFAULT, "bad address (EFAULT)"),
            Map.entry(EEXIST, "already exists (EEXIST)"),
            Map.entry(EINVAL, "invalid argument (EINVAL)"),
            Map.entry(24, "too many open files (EMFILE)"),
            Map.entry(28, "no space left (ENOSPC)"),
            Map.entry(EPIPE, "broken pipe (EPIPE)"),
            Map.entry(ENOSYS, "no such system call (ENOSYS)"),
            Map.entry(EOPNOTSUPP, "not supported (EOPNOTSUPP)"),
            Map.entry(98, "address in use (EADDRINUSE)"),
            Map.entry(EADDRNOTAVAIL, "address not available (EADDRNOTAVAIL)"),
            Map.entry(101, "network unreachable (ENETUNREACH)"),
            Map.entry(104, "connection reset (ECONNRESET)"),
            Map.entry(ETIMEDOUT, "timed out (ETIMEDOUT)"),
            Map.entry(111, "connection refused (ECONNREFUSED)"),
            Map.entry(113, "no route to host (EHOSTUNREACH)"),
            Map.entry(30, "read-only file system (EROFS)"),
            Map.entry(122, "disk quota exceeded (EDQUOT)"),
            Map.entry(116, "the file server no longer has the file (ESTALE)"));

    private Errno() {}

    /** Returns the meaning of an errno. For common numbers, this includes the symbolic name. */
    public static String name(int errno) {
        return NAMES.getOrDefault(errno, "errno " + errno);
    }

    /** Returns whether the result of a call is one of the kernel's restart codes. Programs never see these codes. */
    public static boolean isRestart(long result) {
        return result == -ERESTARTSYS
                || result == -ERESTARTNOINTR
                || result == -ERESTARTNOHAND
                || result == -ERESTART_RESTARTBLOCK;
    }

    /** Directory not empty. */
    public static final int ENOTEMPTY = 39;

    /** The user's quota is used up. */
    public static final int EDQUOT = 122;

    /** No message of the wanted type. */
    public static final int ENOMSG = 42;

    /** No such device. */
    public static final int ENODEV = 19;

    /** The two paths are on different file systems. */
    public static final int EXDEV = 18;

    /** Too many symbolic links, or a link where O_NOFOLLOW forbids one. */
    public static final int ELOOP = 40;

    /** No space is left. */
    public static final int ENOSPC = 28;
}
