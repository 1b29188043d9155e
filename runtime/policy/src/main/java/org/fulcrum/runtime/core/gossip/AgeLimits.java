package org.fulcrum.runtime.core.gossip;

/**
 * Lifetimes of entries in the member table, computed from the cluster size. With n members and w entries per gossip
 * window, a node receives news about each member approximately every n/w seconds (measured in
 * testing/bench/results/gossip.md). The lifetime is 20 times this interval, but at least 60 s.
 *
 * <p>An entry is sent and accepted only during the first half of its lifetime. Otherwise, a node that deletes an entry
 * could receive it again from a node that deletes it later.
 */
final class AgeLimits {
    /**
     * Min age at which a silent member is removed, in milliseconds. A member that is missing in the JGroups view, the
     * list of connected members, is always hidden at this age.
     */
    static final long MIN_FORGET_MILLIS = 60_000;

    private static final int ROUNDS = 20;
    private static final int MIN_URGENT_SENDS = 3;

    private AgeLimits() {}

    /** Returns the age at which a silent member is removed, in milliseconds. */
    static long forgetMillis(int members) {
        long windows = Math.ceilDiv(members, MemberTable.WINDOW_ENTRIES);
        return Math.max(MIN_FORGET_MILLIS, windows * ROUNDS * MemberTable.PERIOD_MILLIS);
    }

    /** Returns the max age at which an entry is sent to others and accepted from others, in milliseconds. */
    static long maxSharedAgeMillis(int members) {
        return forgetMillis(members) / 2;
    }

    /**
     * Returns in how many gossip windows a node sends an urgent entry before other entries. Each node that receives the
     * entry as news does the same.
     */
    static int urgentSends(int members) {
        return MIN_URGENT_SENDS + (Integer.SIZE - Integer.numberOfLeadingZeros(members)) / 2;
    }
}
