package org.fulcrum.runtime.abi;

/** The layout of {@code struct stat}, in bytes. */
public final class StatLayout {
    public static final int STAT_BYTES = 144;
    public static final int STAT_MODE = 24;
    public static final int STAT_SIZE = 48;
    public static final int STAT_BLOCKS = 64;

    private StatLayout() {}
}
