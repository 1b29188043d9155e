package org.fulcrum.runtime.cluster.group;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.LargestWinningPolicy;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a merge from splitting a busy group. JGroups leaves each member that answers late out of the merged view. So a
 * large group gets more time, and its merge waits for its coordinator.
 */
final class MergeCheck extends Protocol {
    private static final Duration SMALL_TIMEOUT = Duration.ofSeconds(5);

    /** Members get half of this time, which is more than the timeout of the failure detection. */
    private static final Duration LARGE_TIMEOUT = Duration.ofSeconds(20);

    /**
     * A coordinator that is silent for longer has died. Its members can keep their view for ever, because its successor
     * may be in another part. Then only a merge helps them.
     */
    private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(60);

    /** An attempt can lack a view that the next one has again, so the start of a wait is kept for this time. */
    private static final Duration MAX_AGE = Duration.ofMinutes(10);

    private final LongSupplier nanoClock;
    private final Map<ViewId, Long> awaitedSinceNanos = new HashMap<>();

    MergeCheck(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** A single member that returns must not replace the coordinator, or a watcher of a large group. */
    @Override
    public void init() {
        membership().setMembershipChangePolicy(new LargestWinningPolicy());
    }

    private GMS membership() {
        return stack.findProtocol(GMS.class);
    }

    @Override
    public @Nullable Object down(Event event) {
        if (event.getType() == Event.VIEW_CHANGE) {
            View view = event.getArg();
            setTimeoutFor(List.of(view));
        }
        return down_prot.down(event);
    }

    @Override
    public @Nullable Object up(Event event) {
        if (event.getType() == Event.MERGE) {
            Map<Address, View> viewsByMember = event.getArg();
            if (awaitsCoordinator(viewsByMember)) {
                return null; // the next announcement starts another attempt
            }
            setTimeoutFor(viewsByMember.values());
        }
        return up_prot.up(event);
    }

    /** Without the view of a coordinator, JGroups treats each of its members as a separate group. */
    private synchronized boolean awaitsCoordinator(Map<Address, View> viewsByMember) {
        long now = nanoClock.getAsLong();
        awaitedSinceNanos.values().removeIf(since -> now - since > MAX_AGE.toNanos());
        List<Long> starts = viewsByMember.values().stream()
                .filter(view -> Watchers.isLarge(view.getMembers()) && !viewsByMember.containsKey(view.getCoord()))
                .map(view -> awaitedSinceNanos.computeIfAbsent(view.getViewId(), _ -> now))
                .toList();
        return starts.stream().anyMatch(since -> now - since < COORDINATOR_TIMEOUT.toNanos());
    }

    private void setTimeoutFor(Collection<View> views) {
        boolean isLarge = views.stream().anyMatch(view -> Watchers.isLarge(view.getMembers()));
        membership().setMergeTimeout((isLarge ? LARGE_TIMEOUT : SMALL_TIMEOUT).toMillis());
    }
}
