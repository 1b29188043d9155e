package org.fulcrum.runtime.linux.sys;

/** Reports a system call that failed unexpectedly. */
public final class KernelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The positive errno. */
    private final int errno;

    /** Creates an exception from a description of the failed action and a positive errno. */
    public KernelException(String description, int errno) {
        super(description + ": " + Kernel.errnoName(errno));
        this.errno = errno;
    }

    /** Returns the positive errno. */
    public int errno() {
        return errno;
    }
}
