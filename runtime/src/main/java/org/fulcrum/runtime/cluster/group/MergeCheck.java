package org.fulcrum.runtime.cluster.group;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.LargestWinningPolicy;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a merge from splitting a busy group. JGroups leaves each member that answers late out of the merged view. So a
 * merge starts only if all coordinators have answered, and a large group gets more time.
 */
final class MergeCheck extends Protocol {
    private static final Duration SMALL_TIMEOUT = Duration.ofSeconds(5);

    /** Members get half of this time, which is more than the timeout of the failure detection. */
    private static final Duration LARGE_TIMEOUT = Duration.ofSeconds(20);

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
            if (!hasAllCoordinators(viewsByMember)) {
                return null; // the next announcement starts another attempt
            }
            setTimeoutFor(viewsByMember.values());
        }
        return up_prot.up(event);
    }

    /** Without the view of a coordinator, JGroups would treat each of its members as a separate group. */
    private static boolean hasAllCoordinators(Map<Address, View> viewsByMember) {
        return viewsByMember.values().stream().map(View::getCoord).allMatch(viewsByMember::containsKey);
    }

    private void setTimeoutFor(Collection<View> views) {
        boolean isLarge = views.stream().anyMatch(view -> view.size() > Watchers.SMALL_GROUP);
        membership().setMergeTimeout((isLarge ? LARGE_TIMEOUT : SMALL_TIMEOUT).toMillis());
    }
}
