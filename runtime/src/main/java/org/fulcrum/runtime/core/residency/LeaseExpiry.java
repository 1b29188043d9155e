package org.fulcrum.runtime.core.residency;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides when the lease of a protected job has ended, from what one node has seen. Only the speeds of the clocks
 * matter.
 *
 * <p>A keeper ends its job one timeout after the <em>start</em> of the last renewal. This node waits a quarter longer
 * after it has <em>seen</em> that renewal. The rename of exactly the seen name then proves that no later one exists.
 * Not thread-safe.
 */
public final class LeaseExpiry {
    private record Sighting(ImageLease lease, long nanos) {}

    private final Map<String, Sighting> byDirectory = new HashMap<>();

    /** Notes the lease that a listing has shown before {@code nowNanos}. Returns whether its job can no longer run. */
    public boolean hasEnded(String directory, ImageLease lease, Duration timeout, long nowNanos) {
        Sighting first = byDirectory.merge(
                directory,
                new Sighting(lease, nowNanos),
                (earlier, now) -> earlier.lease.equals(now.lease) ? earlier : now);
        return lease.expires() && nowNanos - first.nanos >= timeout.toNanos() + timeout.toNanos() / 4;
    }

    /** Returns whether the lease that was last noted has missed three of the six renewals of one timeout. */
    public boolean isOverdue(String directory, Duration timeout, long nowNanos) {
        Sighting first = byDirectory.get(directory);
        return first != null && nowNanos - first.nanos >= timeout.toNanos() / 2;
    }

    /** Forgets all other directories. */
    public void retain(Set<String> directories) {
        byDirectory.keySet().retainAll(directories);
    }
}
