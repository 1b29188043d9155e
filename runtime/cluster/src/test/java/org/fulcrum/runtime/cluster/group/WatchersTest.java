package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jgroups.Address;
import org.junit.jupiter.api.Test;

class WatchersTest {

    @Test
    void onlyALargeGroupHasWatchers() {
        List<Address> large = Addresses.of(Watchers.SMALL_GROUP + 1);

        assertEquals(List.of(), Watchers.of(Addresses.of(Watchers.SMALL_GROUP)));
        assertEquals(large.subList(0, 3), Watchers.of(large));
    }

    /** Returns the number of partners of a member, if the oldest members have been silent for a time. */
    private static int partners(int index, int silentMembers, int silentSeconds) {
        List<Address> view = Addresses.of(100);
        return Watchers.partnersOf(
                        view.get(index),
                        view,
                        (member, time) -> view.indexOf(member) >= silentMembers || time.toSeconds() > silentSeconds)
                .orElse(view)
                .size();
    }

    @Test
    void memberReliesOnTheWatchersWhileItHearsOneOfThem() {
        assertEquals(3, partners(99, 2, 60));
        assertEquals(100, partners(1, 0, 0));
    }

    @Test
    void silenceDoublesThePartnersUntilOneIsHeard() {
        assertEquals(3, partners(99, 99, 4));
        assertEquals(6, partners(99, 99, 5));
        assertEquals(12, partners(99, 99, 10));
        assertEquals(100, partners(99, 99, 30));
        assertEquals(12, partners(99, 8, 60));
    }

    @Test
    void onlyTheNextMembersTurnToEverybodyWhenTheWatchersAreSilent() {
        assertEquals(100, partners(5, 3, 5));
        assertEquals(6, partners(6, 3, 5));
    }
}
