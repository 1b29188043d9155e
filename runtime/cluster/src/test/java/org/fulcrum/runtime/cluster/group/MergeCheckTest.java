package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MergeCheckTest {
    private final View large = view(100);
    private final View single = view(1);
    private final List<Event> merges = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final MergeCheck check = new MergeCheck(nanos::get);
    private final GMS membership = new GMS() {
        @Override
        public @Nullable Object up(Event event) {
            merges.add(event);
            return null;
        }
    };

    private static View view(int size) {
        List<Address> members = Addresses.of(size);
        return new View(members.getFirst(), 1, members);
    }

    @BeforeEach
    void connectProtocols() {
        new ProtocolStack()
                .addProtocol(new Protocol() {
                    @Override
                    public @Nullable Object down(Event event) {
                        return null;
                    }
                })
                .addProtocol(check)
                .addProtocol(membership);
        check.init();
    }

    private void mergeWithoutCoordinatorOf(View view) {
        check.up(new Event(
                Event.MERGE, Map.of(single.getCoord(), single, view.getMembers().get(1), view)));
    }

    @Test
    void mergeWaitsOneMinuteForTheCoordinatorOfALargeGroup() {
        mergeWithoutCoordinatorOf(large);
        nanos.set(Duration.ofSeconds(59).toNanos());
        mergeWithoutCoordinatorOf(large);
        assertEquals(List.of(), merges);

        nanos.set(Duration.ofSeconds(60).toNanos());
        mergeWithoutCoordinatorOf(large);
        assertEquals(1, merges.size());
    }

    @Test
    void attemptWithoutTheLargeGroupDoesNotProlongTheWait() {
        mergeWithoutCoordinatorOf(large);
        nanos.set(Duration.ofSeconds(30).toNanos());
        check.up(new Event(Event.MERGE, Map.of(single.getCoord(), single)));
        merges.clear();

        nanos.set(Duration.ofSeconds(60).toNanos());
        mergeWithoutCoordinatorOf(large);
        assertEquals(1, merges.size());
    }

    @Test
    void memberOfASmallGroupMergesAlthoughItsCoordinatorHasDied() {
        mergeWithoutCoordinatorOf(view(3));

        assertEquals(1, merges.size());
    }

    @Test
    void singleMemberGivesALargeGroupMoreTime() {
        check.up(new Event(Event.MERGE, Map.of(single.getCoord(), single, large.getCoord(), large)));

        assertEquals(1, merges.size());
        assertEquals(20_000, membership.getMergeTimeout());
    }

    @Test
    void timeOfAMergeFollowsTheSizeOfTheOwnView() {
        check.down(new Event(Event.VIEW_CHANGE, large));
        assertEquals(20_000, membership.getMergeTimeout());

        check.down(new Event(Event.VIEW_CHANGE, view(Watchers.SMALL_GROUP)));
        assertEquals(5_000, membership.getMergeTimeout());
    }

    @Test
    void singleMemberThatReturnsReplacesNoWatcher() {
        List<Address> merged = membership
                .getMembershipChangePolicy()
                .getNewMembership(List.of(single.getMembers(), large.getMembers()));

        assertEquals(Watchers.of(large.getMembers()), Watchers.of(merged));
    }
}
