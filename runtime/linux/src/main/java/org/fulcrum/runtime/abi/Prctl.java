package org.fulcrum.runtime.abi;

/** Options of prctl(2) and arch_prctl(2), and numbers of capabilities (capabilities(7)). */
public final class Prctl {
    public static final int ARCH_GET_XCOMP_PERM = 0x1022;
    public static final int ARCH_REQ_XCOMP_PERM = 0x1023;

    public static final int CAP_SYS_RESOURCE = 24;
    public static final int CAP_IPC_LOCK = 1 << 14;

    public static final int PR_SET_MM_MAP = 14;
    public static final int PR_SET_NAME = 15;
    public static final int PR_SET_MM = 35;
    public static final int PR_SET_NO_NEW_PRIVS = 38;
    public static final int PR_GET_TID_ADDRESS = 40;
    public static final int PR_SET_THP_DISABLE = 41;
    public static final int PR_GET_THP_DISABLE = 42;
    public static final int PR_TIMER_CREATE_RESTORE_IDS = 77;
    public static final int PR_SET_PDEATHSIG = 1;
    public static final int PR_GET_PDEATHSIG = 2;
    public static final int PR_GET_DUMPABLE = 3;
    public static final int PR_SET_DUMPABLE = 4;
    public static final int PR_SET_KEEPCAPS = 8;
    public static final int PR_CAPBSET_DROP = 24;
    public static final int PR_GET_SECUREBITS = 27;
    public static final int PR_SET_CHILD_SUBREAPER = 36;
    public static final int PR_GET_CHILD_SUBREAPER = 37;
    public static final int CAP_CHECKPOINT_RESTORE = 40;
    public static final int LINUX_CAPABILITY_VERSION_3 = 0x2008_0522;

    private Prctl() {}
}
