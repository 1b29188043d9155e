package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.MERGE3;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupMergeTest {
    private final List<Address> members = Addresses.of(100);

    /** Returns the receivers of one announcement of the last member. */
    private List<Address> receivers(Optional<List<Address>> watchers, boolean hasTurn) {
        List<Address> receivers = new ArrayList<>();
        GroupMerge merge = new GroupMerge(() -> watchers);
        Util.setField(Util.getField(MERGE3.class, "view"), merge, new View(members.getFirst(), 1, members));
        merge.setAddress(members.getLast());
        merge.setDownProtocol(new Protocol() {
            @Override
            public @Nullable Object down(Message message) {
                receivers.addAll(message.getDest() == null ? members : List.of(message.getDest()));
                return null;
            }

            @Override
            public @Nullable Object down(Event event) {
                return null;
            }
        });
        merge.announce(hasTurn);
        return receivers;
    }

    @Test
    void memberWithoutWatchersAlwaysAnnouncesToAll() {
        assertEquals(members, receivers(Optional.empty(), false));
    }

    @Test
    void memberThatHearsTheWatchersAnnouncesOnlyInItsTurn() {
        Optional<List<Address>> watchers = Optional.of(Watchers.of(members));

        assertEquals(List.of(), receivers(watchers, false));
        assertEquals(members, receivers(watchers, true));
    }

    @Test
    void memberThatTheWatchersMayHaveRemovedInformsThemAndTheirHelpers() {
        List<Address> partners = members.subList(0, 6);

        assertEquals(partners, receivers(Optional.of(partners), false));
    }
}
