package org.fulcrum.runtime.cluster.group;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_ALL3;
import org.jspecify.annotations.Nullable;

/** The failure detection of the group. It also stores when each member has last sent anything to this member. */
final class GroupContacts extends FD_ALL3 {
    private final Map<Address, Long> heardNanos = new ConcurrentHashMap<>();

    GroupContacts() {
        id = ClassConfigurator.getProtocolId(FD_ALL3.class); // the number of the headers on the wire
        timeout = 8_000;
        interval = 2_000;
    }

    /** JGroups sets {@code isOnlyInView} for the members of a new view, which need not have sent anything. */
    @Override
    protected void update(@Nullable Address sender, boolean isHeartbeat, boolean isOnlyInView) {
        super.update(sender, isHeartbeat, isOnlyInView);
        if (sender != null && !isOnlyInView) {
            heardNanos.put(sender, System.nanoTime());
        }
    }

    @Override
    protected void retainKeys(List<Address> view) {
        super.retainKeys(view);
        heardNanos.keySet().retainAll(Set.copyOf(view));
    }

    boolean hasHeardWithin(Address member, Duration time) {
        Long nanos = heardNanos.get(member);
        return nanos != null && System.nanoTime() - nanos < time.toNanos();
    }
}
