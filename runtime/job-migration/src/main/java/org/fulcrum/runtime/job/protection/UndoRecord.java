package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.nio.charset.StandardCharsets;

/**
 * One record of an undo log (native-btl/guard/undo_log.c). Its call may have failed, or may never have run.
 *
 * @param position the offset of the record in its log
 * @param mode the type and the permissions of the file before the call
 * @param number the size for {@code STATUS} and {@code OBSERVED}, and the offset for {@code BYTES} and {@code CLONED}
 * @param serial identifies the file within its log, or the name for {@code CREATED} and {@code SETTLED}; 0 in version 1
 */
record UndoRecord(
        long position,
        Kind kind,
        String path,
        int mode,
        long inode,
        long number,
        long modifiedNanos,
        long serial,
        byte[] data) {
    private static final int BY_MKDIR = 1;
    private static final int WAS_FREE = 2;

    /** The kinds, in the order of their numbers. */
    enum Kind {
        /** The name gets a new file. The inode is that of its directory, and the number has flags. */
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
        BYTES,
        /** An old file gets a further name. The data is a path that it has. */
        LINKED,
        /** A file loses a name. The data is a path that it keeps. */
        UNLINKED,
        /** An {@link Observation}. It precedes all other records of its file. */
        OBSERVED,
        /** The log has observations of all files that the job has put under a name, and that still exist. */
        SETTLED,
        /** A part of the old content is in a saved file. The data is its name and its size, as two numbers. */
        CLONED,
        /**
         * With the number 1, creations below the path may lack their records until the next record of this kind. None
         * of their files is older than the time.
         */
        BATCH
    }

    /** Returns a record with some old bytes of the same file. */
    UndoRecord asBytes(long offset, byte[] bytes) {
        return new UndoRecord(position, Kind.BYTES, path, mode, inode, offset, modifiedNanos, serial, bytes);
    }

    String text() {
        return new String(data, StandardCharsets.ISO_8859_1);
    }

    /** Returns false for paths that no guard writes. The job's user can forge records. */
    boolean hasValidPaths() {
        return isAbsolute(path)
                && switch (kind) {
                    case RENAMED, LINKED, UNLINKED -> isAbsolute(text());
                    case REMOVED -> !text().contains("\0");
                    default -> true;
                };
    }

    private static boolean isAbsolute(String path) {
        return path.startsWith("/") && !path.contains("\0");
    }

    /** Returns whether the record concerns only the bytes or the status of a regular file. */
    boolean isOfContent() {
        return kind == Kind.BYTES || kind == Kind.CLONED || kind == Kind.STATUS && (mode & S_IFMT) == S_IFREG;
    }

    /** Returns whether a rollback must undo the record. */
    boolean isChange() {
        return kind != Kind.OBSERVED && kind != Kind.SETTLED && kind != Kind.BATCH;
    }

    boolean isOfMkdir() {
        return kind == Kind.CREATED && (number & BY_MKDIR) != 0;
    }

    boolean isOfFreeName() {
        return kind == Kind.CREATED && (number & WAS_FREE) != 0;
    }

    boolean isOfVersion1() {
        return serial == 0;
    }
}
