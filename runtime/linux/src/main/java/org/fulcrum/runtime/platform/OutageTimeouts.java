package org.fulcrum.runtime.platform;

import java.time.Duration;

/**
 * The timeouts that end programs during an outage.
 *
 * @param peer {@code timeout.peer}: a stream fails if its peer acknowledges nothing for this time. A program is lost if
 *     the stream to its host fails.
 * @param reconnect {@code timeout.reconnect}: a body waits this long for its home node after its stream has failed. A
 *     deputy waits equally long for a restarted runtime.
 */
public record OutageTimeouts(Duration peer, Duration reconnect) {
    /** A runtime that is paused for 1 minute reaches neither timeout. */
    public static final OutageTimeouts DEFAULT = new OutageTimeouts(Duration.ofMinutes(2), Duration.ofMinutes(5));
}
