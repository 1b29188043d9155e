package org.fulcrum.runtime.cluster.group;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jgroups.Address;

/**
 * Decides with whom a member exchanges heartbeats. In a small group, it does so with all others. In a large group, this
 * would cost each node several percent of a core. There, the three oldest members are the watchers: they exchange
 * heartbeats with all, and the others only with them. One of them is the coordinator, and the next ones replace it.
 */
final class Watchers {
    /** Max number of members of a small group. */
    static final int SMALL_GROUP = 16;

    /** After each such time without a sign of life from a watcher, a member turns to twice as many members. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int COUNT = 3;

    private Watchers() {}

    static boolean isLarge(List<Address> view) {
        return view.size() > SMALL_GROUP;
    }

    /** Returns the watchers of a view. The list is empty if all members watch each other. */
    static List<Address> of(List<Address> view) {
        return isLarge(view) ? List.copyOf(view.subList(0, COUNT)) : List.of();
    }

    /**
     * Returns the members of a large group with which a member exchanges heartbeats; empty if it does so with all. If
     * the watchers are silent, the next members in the view help them. Turning to everybody at once would overload a
     * group that is only slow.
     *
     * @param isHeard tests whether a member has given a sign of life within a time
     */
    static Optional<List<Address>> partnersOf(
            Address member, List<Address> view, BiPredicate<Address, Duration> isHeard) {
        for (int step = 0; COUNT << step < view.size(); step++) {
            List<Address> oldest = view.subList(0, COUNT << step);
            if (oldest.contains(member)) {
                break;
            }
            Duration time = TIMEOUT.multipliedBy(step + 1);
            if (oldest.stream().anyMatch(watcher -> isHeard.test(watcher, time))) {
                return Optional.of(oldest);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the partners of a member show that it has not heard the watchers. */
    static boolean areSilent(List<Address> partners) {
        return partners.size() > COUNT;
    }
}
