package org.fulcrum.runtime.job.protection;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The state of a file as its guard has seen it.
 *
 * @param bornNanos the time of the file's creation; 0 if its file system does not report that
 * @param device the number of the file system on the guard's node
 * @param commits the change counter of an SQLite database; 0 for other files
 */
record Observation(
        long facts,
        long bornNanos,
        long device,
        long commits,
        int pathHash,
        int mode,
        long inode,
        long size,
        long modifiedNanos) {
    /** The facts, with their bits in native-btl/guard/known_files.h. */
    enum Fact {
        /** The job has created the file. */
        NEW(0),
        /** The job can write the file without a further record. */
        OPEN(1),
        /** The job has changed the file. */
        WRITTEN(2),
        /** Another program has caused this state. */
        OTHER_WRITER(3),
        /** The job appends to the file or updates it, as programs do that share a file. */
        SHAREABLE(4),
        /** The job is about to remove the last name. */
        REMOVING(5),
        /** The file has no name any more. */
        GONE(6);

        private final long mask;

        Fact(int bit) {
            mask = 1L << bit;
        }
    }

    static Observation of(UndoRecord record) {
        ByteBuffer data =
                ByteBuffer.wrap(Arrays.copyOf(record.data(), 4 * Long.BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        return new Observation(
                data.getLong(),
                data.getLong(),
                data.getLong(),
                data.getLong(),
                record.path().hashCode(),
                record.mode(),
                record.inode(),
                record.number(),
                record.modifiedNanos());
    }

    boolean has(Fact fact) {
        return (facts & fact.mask) != 0;
    }
}
