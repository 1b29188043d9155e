package org.fulcrum.runtime.platform;

/**
 * Describes a file, so that another node can find out whether it has the same contents under the same path.
 *
 * @param path path of the file
 * @param size size of the file, in bytes
 * @param stamp names one version of one file; equal on nodes that share the storage or a disk image; empty if unknown
 * @param hash SHA-256 in hexadecimal digits, or the modification time of a file above 64 MiB; empty if not known yet
 */
public record FileIdentity(
        @Numbered(1) String path,
        @Numbered(2) long size,
        @Numbered(3) String stamp,
        @Numbered(4) String hash) {
    /** Result of a comparison. The order of the constants is part of the protocol. */
    public enum Match {
        /** The files have the same contents. */
        SAME,
        /** The files differ, or one of them does not exist. */
        DIFFERENT,
        /** Only the hashes can decide, and at least one of them is not known yet. */
        UNDECIDED
    }

    /** Compares the contents of two files. */
    public Match match(FileIdentity other) {
        if (size != other.size) {
            return Match.DIFFERENT;
        }
        if (!stamp.isEmpty() && stamp.equals(other.stamp)) {
            return Match.SAME;
        }
        if (hash.isEmpty() || other.hash.isEmpty()) {
            return Match.UNDECIDED;
        }
        return hash.equals(other.hash) ? Match.SAME : Match.DIFFERENT;
    }
}
