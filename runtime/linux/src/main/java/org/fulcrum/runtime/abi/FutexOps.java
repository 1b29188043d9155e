package org.fulcrum.runtime.abi;

/** Operations of futex(2). */
public final class FutexOps {
    public static final int FUTEX_WAIT = 0;
    public static final int FUTEX_WAKE = 1;
    public static final int FUTEX_WAIT_BITSET = 9;
    public static final int FUTEX_COMMAND = 0x7f;

    private FutexOps() {}
}
