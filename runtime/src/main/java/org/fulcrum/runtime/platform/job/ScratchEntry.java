package org.fulcrum.runtime.platform.job;

import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

/**
 * An entry of a scratch directory, such as /tmp.
 *
 * @param mode type and permissions, as in stat(2)
 * @param target content of a symbolic link; for a further hard link, the path of the first; else empty
 */
public record ScratchEntry(String path, int mode, long size, long modifiedNanos, String target) {
    /** Returns the type bits of the mode. */
    public int type() {
        return mode & S_IFMT;
    }

    /** Returns whether a copy of this entry needs the bytes of a file. */
    public boolean hasContent() {
        return type() == S_IFREG && target.isEmpty();
    }
}
