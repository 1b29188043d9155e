package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;

import org.fulcrum.runtime.platform.Numbered;

/**
 * An open file description (open(2)), which several descriptors and processes may share.
 *
 * @param flags access mode and status flags
 */
public record OpenFile(@Numbered(1) int flags, @Numbered(2) Holding content) {
    /** Returns whether a descriptor with this number is an input, if this file is a stream of the job's caller. */
    public boolean isInput(int number) {
        return (flags & O_ACCMODE) == O_RDONLY || (flags & O_ACCMODE) == O_RDWR && number == 0;
    }
}
