package org.fulcrum.runtime.platform.job;

/**
 * A lock that a process holds through a descriptor.
 *
 * @param length number of bytes; 0 means up to any end of the file
 */
public record FileLock(Kind kind, int descriptor, boolean exclusive, long start, long length) {
    /** The kinds of locks, named as in /proc/locks. */
    public enum Kind {
        FLOCK,
        POSIX,
        OFDLCK
    }
}
