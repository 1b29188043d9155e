package org.fulcrum.runtime.abi;

/** Numbers, codes and flags of signals (signal(7), sigaction(2), sigaltstack(2)). */
public final class SignalNumbers {
    public static final int SIGINT = 2;
    public static final int SIGTRAP = 5;
    public static final int SIGQUIT = 3;
    public static final int SIGKILL = 9;
    public static final int SIGUSR1 = 10;
    public static final int SIGPIPE = 13;
    public static final int SIGCHLD = 17;
    public static final int SIGCONT = 18;
    public static final int SIGSTOP = 19;
    public static final int SIGTSTP = 20;
    public static final int SIGTTIN = 21;
    public static final int SIGTTOU = 22;
    public static final int SIGURG = 23;
    public static final int SIGXCPU = 24;
    public static final int SIGXFSZ = 25;
    public static final int SIGWINCH = 28;

    public static final int SA_RESTORER = 0x0400_0000;

    public static final int SI_TKILL = -6;
    public static final int SI_TIMER = -2;
    public static final int SI_QUEUE = -1;
    public static final int SI_USER = 0;
    public static final int SI_KERNEL = 0x80;

    public static final int SIG_UNBLOCK = 1;
    public static final int SIG_IGN = 1;

    public static final int SS_ONSTACK = 1;
    public static final int SS_DISABLE = 2;
    public static final int SIGHUP = 1;
    public static final int SIGTERM = 15;
    public static final int SIGEV_SIGNAL = 0;
    public static final int SIGEV_NONE = 1;
    public static final int SIGPWR = 30;

    private SignalNumbers() {}
}
