package org.fulcrum.runtime.core.residency;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
    private record Sighting(ImageLease lease, long nanos, long endNanos) {}

    private final Map<String, Sighting> byDirectory = new HashMap<>();

    /**
     * Notes the lease that a listing has shown, and returns whether its job can no longer run. A listing can be slow.
     * So a new lease counts from now, and an unchanged lease only up to the start of the listing.
     */
    public boolean hasEnded(String directory, ImageLease lease, Duration timeout, long startNanos, long nowNanos) {
        Sighting first = byDirectory.merge(
                directory,
                new Sighting(lease, nowNanos, nowNanos + timeout.toNanos() + timeout.toNanos() / 4),
                (earlier, now) -> earlier.lease.equals(now.lease) ? earlier : now);
        return lease.expires() && startNanos - first.endNanos >= 0;
    }

    /**
     * Returns the time until the next lease ends, unless it is renewed. Leaves out the leases that have ended before
     * {@code nowNanos}.
     */
    public Optional<Duration> timeToNextEnd(long nowNanos) {
        return byDirectory.values().stream()
                .filter(first -> first.lease.expires() && first.endNanos - nowNanos > 0)
                .map(first -> Duration.ofNanos(first.endNanos - nowNanos))
                .min(Comparator.naturalOrder());
    }

    /** Returns the time until the lease that was last noted ends, unless it is renewed; 0 after its end. */
    public Duration timeToEnd(String directory, long nowNanos) {
        Sighting first = byDirectory.get(directory);
        return Duration.ofNanos(first == null ? 0 : Math.max(0, first.endNanos - nowNanos));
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
