package org.fulcrum.runtime.abi;

/** The layout of {@code struct stat}, in bytes, and the bits of its mode. */
public final class StatLayout {
    public static final int STAT_BYTES = 144;
    public static final int STAT_MODE = 24;
    public static final int STAT_SIZE = 48;
    public static final int STAT_BLOCKS = 64;
    public static final int S_IFMT = 0170000;
    public static final int S_IFIFO = 0010000;
    public static final int S_IFCHR = 0020000;
    public static final int S_IFDIR = 0040000;
    public static final int S_IFREG = 0100000;
    public static final int S_IFLNK = 0120000;
    public static final int S_IFSOCK = 0140000;
    public static final int S_IWUSR = 0200;

    private StatLayout() {}

    /** The bits of a mode that chmod(2) sets. */
    public static final int S_IALLUGO = 07777;

    /** The set-user-id bit. */
    public static final int S_ISUID = 04000;

    /** The set-group-id bit. */
    public static final int S_ISGID = 02000;

    /** The owner may read, write and execute. */
    public static final int S_IRWXU = 0700;
}
