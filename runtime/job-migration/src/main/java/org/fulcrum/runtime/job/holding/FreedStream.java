package org.fulcrum.runtime.job.holding;

import org.fulcrum.runtime.platform.Numbered;

/** A stream of the old home that {@code --nohup} replaces: input by /dev/null, output by a file. */
@Numbered(12)
public record FreedStream() implements Holding {
    @Override
    public int create(int flags, HoldingBuilder job) {
        return -1;
    }
}
