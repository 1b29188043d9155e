package org.fulcrum.runtime.core.gossip;

import java.util.Comparator;
import java.util.Optional;

/**
 * An entry of the member table as it is sent to other members. The entry has an age instead of a time, so the clocks of
 * the members need not agree. Each sender calculates the age with its own clock.
 *
 * @param name name of the described member
 * @param incarnation number that rises with each start of the member, at most {@link #MAX_INCARNATION}
 * @param sequence number of the news within the incarnation; rises
 * @param changes number of events in this incarnation that other members must learn quickly
 * @param ageMillis time since the member published this news, in milliseconds
 * @param report the news; empty if the member has left
 * @param <N> type of the news
 */
public record GossipEntry<N>(
        String name, long incarnation, long sequence, long changes, long ageMillis, Optional<N> report) {
    /**
     * Max incarnation. This is far above the current time in milliseconds, so an incarnation can still be increased.
     */
    public static final long MAX_INCARNATION = 1L << 53;

    /** Max age, in milliseconds. Greater ages are reduced to this value. */
    public static final long MAX_AGE_MILLIS = 24L * 3_600_000;

    private static final Comparator<GossipEntry<?>> BY_TIME = Comparator.<GossipEntry<?>>comparingLong(
                    GossipEntry::incarnation)
            .thenComparing(GossipEntry::isFarewell)
            .thenComparingLong(GossipEntry::sequence);

    /** Limits the age to the range from 0 to {@link #MAX_AGE_MILLIS}, because a received age can be wrong. */
    public GossipEntry {
        ageMillis = Math.clamp(ageMillis, 0, MAX_AGE_MILLIS);
    }

    /** Creates an entry with news that is published now. */
    public static <N> GossipEntry<N> ofReport(String name, long incarnation, long sequence, long changes, N report) {
        return new GossipEntry<>(name, incarnation, sequence, changes, 0, Optional.of(report));
    }

    /** Creates an entry which states that the member leaves now. */
    public static <N> GossipEntry<N> farewell(String name, long incarnation) {
        return new GossipEntry<>(name, incarnation, 0, 0, 0, Optional.empty());
    }

    /** Returns whether the member has left. */
    public boolean isFarewell() {
        return report.isEmpty();
    }

    /**
     * Compares two entries about the same member by time. The entry with the higher incarnation is newer. Within an
     * incarnation, a farewell is newer than all other entries. Of two other entries, the one with the higher sequence
     * is newer. Returns 0 if both entries have the same news.
     */
    int compareTime(GossipEntry<N> other) {
        return BY_TIME.compare(this, other);
    }
}
