package org.fulcrum.runtime.cluster.group;

import java.util.List;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.NodeRelease;
import org.jgroups.Address;

/**
 * Decides with whom a member exchanges heartbeats. In a small group, it does so with all others. In a large group, this
 * would cost each node several percent of a core. There, the three oldest members are the watchers: they exchange
 * heartbeats with all, and the others only with them. One of them is the coordinator, and the next ones replace it.
 */
final class Watchers {
    /** Max number of members of a small group. */
    static final int SMALL_GROUP = 16;

    private static final int COUNT = 3;

    private Watchers() {}

    /**
     * Returns the watchers of a view. The list is empty if all members watch each other, as those of release 0.2 do.
     */
    static List<Address> of(List<Address> view) {
        boolean hasOldNode = view.stream()
                .flatMap(member -> NodeAddress.releaseOf(member).stream())
                .anyMatch(release -> !NodeRelease.V0_2.isBefore(release));
        return view.size() <= SMALL_GROUP || hasOldNode ? List.of() : List.copyOf(view.subList(0, COUNT));
    }

    /**
     * Returns whether a member may rely on the watchers. If all of them are silent, it must find out for itself who is
     * left.
     */
    static boolean serve(List<Address> watchers, Address member, Predicate<Address> isHeard) {
        return !watchers.contains(member) && watchers.stream().anyMatch(isHeard);
    }
}
