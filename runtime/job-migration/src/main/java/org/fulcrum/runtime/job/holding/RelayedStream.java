package org.fulcrum.runtime.job.holding;

import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.platform.Numbered;

/** A stream that the job gets as pipes. The texts are ids of {@link Relay}s; empty for an unused direction. */
@Numbered(13)
public record RelayedStream(
        @Numbered(1) String input, @Numbered(2) String output) implements Holding {
    @Override
    public int create(int flags, HoldingBuilder job) {
        return -1;
    }
}
