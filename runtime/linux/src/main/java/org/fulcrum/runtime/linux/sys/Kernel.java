package org.fulcrum.runtime.linux.sys;

import org.fulcrum.runtime.abi.Errno;

/** Makes raw system calls. Thread-safe. */
public final class Kernel {
    /** Like syscall(2), with the number as the last argument. Sets no errno, which would be costly to fetch. */
    private static final NativeFunction SYSCALL = NativeFunction.ofCode(
            "488b442408" // mov 8(%rsp), %rax
                    + "4989ca" // mov %rcx, %r10
                    + "0f05" // syscall
                    + "c3"); // ret

    private Kernel() {}

    /** Makes a system call. Returns the kernel's result, which is a negative errno on failure. */
    public static long call(int nr, long a, long b, long c, long d, long e, long f) {
        return SYSCALL.call(a, b, c, d, e, f, nr);
    }

    /** Makes a system call without arguments. */
    public static long call(int nr) {
        return call(nr, 0, 0, 0, 0, 0, 0);
    }

    /** Makes a system call with one argument. */
    public static long call(int nr, long a) {
        return call(nr, a, 0, 0, 0, 0, 0);
    }

    /** Makes a system call with two arguments. */
    public static long call(int nr, long a, long b) {
        return call(nr, a, b, 0, 0, 0, 0);
    }

    /** Makes a system call with three arguments. */
    public static long call(int nr, long a, long b, long c) {
        return call(nr, a, b, c, 0, 0, 0);
    }

    /** Makes a system call with four arguments. */
    public static long call(int nr, long a, long b, long c, long d) {
        return call(nr, a, b, c, d, 0, 0);
    }

    /** Returns whether a result means that the call failed. */
    public static boolean failed(long result) {
        return result < 0 && result >= -4095;
    }

    /**
     * Returns the result of a call if the call succeeded.
     *
     * @param description describes the call in the error message
     * @throws KernelException if the call failed
     */
    public static long check(long result, String description) {
        if (failed(result)) {
            throw new KernelException(description, (int) -result);
        }
        return result;
    }

    /** Returns the name of an errno, for messages. */
    public static String errnoName(int errno) {
        return Errno.name(errno);
    }
}
