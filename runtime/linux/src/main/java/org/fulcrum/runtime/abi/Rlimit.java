package org.fulcrum.runtime.abi;

/** Resources, and whose usage or priority is meant (getrlimit(2), getrusage(2), getpriority(2)). */
public final class Rlimit {
    public static final int PRIO_PROCESS = 0;

    public static final int RLIMIT_CPU = 0;
    public static final int RLIMIT_FSIZE = 1;
    public static final int RLIMIT_DATA = 2;
    public static final int RLIMIT_STACK = 3;
    public static final int RLIMIT_CORE = 4;
    public static final int RLIMIT_RSS = 5;
    public static final int RLIMIT_NOFILE = 7;
    public static final int RLIMIT_MEMLOCK = 8;
    public static final int RLIMIT_AS = 9;
    public static final int RLIMIT_SIGPENDING = 11;

    public static final int RUSAGE_SELF = 0;
    public static final int RUSAGE_THREAD = 1;

    private Rlimit() {}
}
