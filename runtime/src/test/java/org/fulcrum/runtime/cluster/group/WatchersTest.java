package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeRelease;
import org.jgroups.Address;
import org.junit.jupiter.api.Test;

class WatchersTest {
    private static List<Address> view(int members) {
        return Stream.<Address>generate(NodeAddress::create)
                .limit(members)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Test
    void onlyALargeGroupOfNewNodesHasWatchers() {
        List<Address> large = view(Watchers.SMALL_GROUP + 1);

        assertEquals(List.of(), Watchers.of(view(Watchers.SMALL_GROUP)));
        assertEquals(large.subList(0, 3), Watchers.of(large));
        large.add(NodeAddress.create(NodeRelease.V0_2));
        assertEquals(List.of(), Watchers.of(large));
    }

    @Test
    void memberReliesOnTheWatchersWhileItHearsOneOfThem() {
        List<Address> view = view(20);
        List<Address> watchers = Watchers.of(view);

        assertTrue(Watchers.serve(watchers, view.getLast(), view.get(2)::equals));
        assertFalse(Watchers.serve(watchers, view.getLast(), view.get(3)::equals));
        assertFalse(Watchers.serve(watchers, view.get(1), _ -> true));
    }
}
