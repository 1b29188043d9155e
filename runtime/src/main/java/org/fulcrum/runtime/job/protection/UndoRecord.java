package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.nio.charset.StandardCharsets;

/**
 * One record of an undo log (native-btl/guard/undo_log.c). Its call may have failed, or may never have run.
 *
 * @param position the offset of the record in its log
 * @param mode the type and the permissions of the file before the call
 * @param number the size for {@code STATUS}, and the offset for {@code BYTES}
 */
record UndoRecord(
        long position, Kind kind, String path, int mode, long inode, long number, long modifiedNanos, byte[] data) {
    /** The kinds, in the order of their numbers. */
    enum Kind {
        /** The name was free. The inode is that of its directory. */
        CREATED,
        /** The data is the name under which the file is saved. */
        REMOVED,
        /** An empty directory was removed. */
        DIRECTORY,
        /** The data is the new path. */
        RENAMED,
        /** The size, the mode and the time before the first change. */
        STATUS,
        /** The data is a part of the old content. */
        BYTES
    }

    String text() {
        return new String(data, StandardCharsets.ISO_8859_1);
    }

    /** Returns whether the record concerns only the bytes or the status of a regular file. */
    boolean isOfContent() {
        return kind == Kind.BYTES || kind == Kind.STATUS && (mode & S_IFMT) == S_IFREG;
    }
}
