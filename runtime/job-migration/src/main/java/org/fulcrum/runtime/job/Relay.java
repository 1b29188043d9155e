package org.fulcrum.runtime.job;

import org.fulcrum.runtime.platform.Numbered;

/**
 * One direction of a stream that stays on another node.
 *
 * @param node the node with the stream
 * @param position number of bytes before {@code queued}; for an input, the number of bytes that the job has read
 * @param queued output that may not have arrived yet
 */
public record Relay(
        @Numbered(1) String id,
        @Numbered(2) String node,
        @Numbered(3) boolean isInput,
        @Numbered(4) long position,
        @Numbered(5) byte[] queued) {}
