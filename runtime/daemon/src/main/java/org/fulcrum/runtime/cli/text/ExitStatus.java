package org.fulcrum.runtime.cli.text;

/** Exit statuses of the verbs. */
public final class ExitStatus {
    /** The command succeeded. */
    public static final int DONE = 0;

    /** The command was refused or rolled back. The reason is on standard error. */
    public static final int REFUSED = 1;

    /** The command line has a wrong syntax. */
    public static final int USAGE = 2;

    /** The command succeeded for some of its nodes or programs, but not for all. */
    public static final int PARTLY_DONE = 3;

    /** No local node is running. Same value as EX_UNAVAILABLE in sysexits.h. */
    public static final int NO_NODE = 69;

    /** The output could not be written. Same value as EX_IOERR in sysexits.h. */
    public static final int OUTPUT_LOST = 74;

    /** The configuration is wrong. Same value as EX_CONFIG in sysexits.h. */
    public static final int CONFIG = 78;

    /** {@code wait} has reached its timeout. Same value as in timeout(1). */
    public static final int TIMED_OUT = 124;

    private ExitStatus() {}
}
